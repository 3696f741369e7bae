using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class UsualMistakeTests : TestHost
{
    [Theory]
    [InlineData("Classic")]
    [InlineData("Consumer")]
    public async Task A_misspelled_topic_is_logged_and_not_created_against_the_configuration(string protocol)
    {
        await UseClusterAsync();
        Set("Kafka:AutoCreateTopics=false", $"Kafka:Consumer:GroupProtocol={protocol}", "Kafka:Listeners:orders:Topics=orders,paymnets");
        Builder.AddSluice();
        App.MapTopic("orders", See);
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "tea", Token);
        await SeenAsync(1);

        Assert.Single(Warnings, static line => line.StartsWith("The topic paymnets doesn't exist", StringComparison.Ordinal));
        Assert.Equal(["orders"], await Kafka.Admin.ListTopicsAsync(false, Token));
    }

    [Fact]
    public async Task A_section_for_the_outbox_is_not_ignored_in_silence()
    {
        Set("Kafka:Outbox:RunRelay=false");
        Builder.AddSluice();
        await App.StartAsync(Token);
        Assert.Contains("Kafka:Outbox: Nothing uses this section. (SLU5101)", Warnings);
    }

    [Fact]
    public async Task A_list_is_not_taken_for_the_value_of_one_record()
    {
        Builder.AddSluice();
        App.MapTopic("orders", static (List<string> batch) => { });
        Assert.Contains("Use IReadOnlyList", (await FailToStartAsync()).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_outbox_with_the_wrong_kind_of_database_says_what_to_check()
    {
        Builder.AddSluice()
            .AddOutbox(static options => options.UsePostgreSql(SqliteFactory.Instance.CreateDataSource("Data Source=:memory:")));
        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() => App.StartAsync(Token));
        Assert.Contains("UseSqlite", failure.Message, StringComparison.Ordinal);
    }
}
