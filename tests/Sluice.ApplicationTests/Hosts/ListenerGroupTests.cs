using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>A listener neither gets a new group by accident, nor shares one.</summary>
public sealed class ListenerGroupTests : QueueHost
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renamed_listener_stops_the_host_and_shows_both_choices(bool isShareGroup)
    {
        await PrepareAsync();
        await SendAsync("mailed");
        if (isShareGroup) await Other.Admin.AlterShareGroupOffsetsAsync("Shop.Old", [new("orders", 0, 1)], Token);
        else await Other.Admin.AlterGroupOffsetsAsync("Shop.Old", [new("orders", 0, 1)], Token);
        Map("New").Configure(options => options.IsShareGroup = isShareGroup);

        await App.StartAsync(Token);

        await Until.TrueAsync(() => Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        ConfigProblem problem = Assert.Single(Assert.IsType<ConfigException>(Get<IListenerRegistry>()["New"].Status.LastError).Problems);
        Assert.StartsWith("Kafka:Listeners:New: The listener would start anew", problem.Message, StringComparison.Ordinal);
        Assert.Matches("""WithGroup\("Shop.Old"\).*WithGroup\("Shop.New"\)""", problem.Suggestion);
        Assert.Empty(Done);
    }

    [Fact]
    public async Task A_listener_starts_if_it_has_offsets_or_if_the_other_groups_are_in_use_or_read_other_topics()
    {
        await PrepareAsync();
        await SendAsync("order");
        await Other.Admin.AlterGroupOffsetsAsync("Shop.Known", [new("orders", 0, 0)], Token);
        await Other.Admin.AlterGroupOffsetsAsync("Former.Known", [new("orders", 0, 1)], Token);
        await Other.Admin.AlterGroupOffsetsAsync("Shop.Removed", [new(await Cluster.NewTopicAsync(), 0, 0)], Token);
        Map("Known");
        Map("New");

        await App.StartAsync(Token);

        await IdleAsync();
        Assert.Equal(["Known", "New"], Done.Order());
    }

    [Theory]
    [InlineData("Mails.Send", "Shop.Mailer.Send", GroupState.Stable, true)]
    [InlineData("Mails.Send", "Store.Mails.Send", GroupState.Stable, true)]
    [InlineData("Mails.Send", "Shop.orders", GroupState.Empty, true)]
    [InlineData("Mails.Send", "Shop.Worker.orders", GroupState.Empty, false)]
    [InlineData("Mails.Send", "Shop.InUse", GroupState.Empty, false)]
    [InlineData("Mails.Send", "Shopping.Bills", GroupState.Empty, false)]
    [InlineData("orders", "Store.orders", GroupState.Empty, true)]
    [InlineData("orders", "Store.orders", GroupState.Stable, false)]
    public void An_earlier_group_is_named_after_the_application_or_the_listener(string id, string other, GroupState state, bool expected)
    {
        var groups = new EarlierGroups("Shop", "", isLate: false, static () => ["Shop.InUse"]);

        Assert.Equal(expected, groups.MayBeEarlierName(new GroupListing(other, GroupKind.Classic, state, "consumer"), id, ["orders"]));
    }

    [Theory]
    [InlineData("orders")]
    [InlineData("^ord.*")]
    public async Task Two_listeners_of_a_topic_in_one_group_keep_the_host_from_starting(string topic)
    {
        Set("Kafka:BootstrapServers=nowhere:1", "Kafka:Consumer:GroupId=shop");
        Builder.AddSluice();
        Map("Billing");
        App.MapTopic(topic, static () => { }).WithId("Shipping");

        Assert.Matches(
            @"^Kafka:Listeners:Shipping: Billing reads orders in the same group shop, .* Give one of them a group .* \(SLU5106\)$",
            $"{Assert.Single((await FailToStartAsync()).Problems)}");
    }

    [Theory]
    [InlineData("^ord.*", "orders", "", "SLU5106")]
    [InlineData("^ord.*", "^ord.*", "", "SLU5106")]
    [InlineData("^pay.*", "orders", "", "")]
    [InlineData("orders", "orders", "First:Enabled=false", "")]
    [InlineData("orders", "orders", "Second:Enabled=false", "")]
    [InlineData("orders", "orders", "Second:GroupId=other", "")]
    [InlineData("orders", "payments", "Second:IsShareGroup=true", "SLU5105")]
    [InlineData("^(", "orders", "", "SLU5102")]
    [InlineData("orders", "^(", "", "SLU5102")]
    public async Task Listeners_can_share_a_group_if_no_record_is_meant_for_both(string first, string second, string setting, string id)
    {
        await PrepareAsync();
        Set("Kafka:Consumer:GroupId=shop");
        if (setting != "") Set($"Kafka:Listeners:{setting}");
        App.MapTopic(first, static () => { }).WithId("First");
        App.MapTopic(second, static () => { }).WithId("Second");

        Exception? failure = Record.Exception(() => App.Services.GetServices<IHostedService>());

        Assert.Equal(id, (failure as ConfigException)?.Problems.Single().Id ?? $"{failure}");
    }

    private ListenerBuilder Map(string id) => App.MapTopic("orders", () => Done.Enqueue(id)).WithId(id);
}
