using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Hosting.Lifetime;
using Sluice.Hosting.Settings;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class HostSettingsTests : TestHost
{
    [Fact]
    public void The_connection_string_wins_over_the_section_and_code_over_both()
    {
        Builder.AddSluice(configure: static config => config.ClientRack = "code");
        Set("Kafka:ClientId=section", "Kafka:RetryBackoffMs=7", "Kafka:BootstrapServers=old:1");
        Set("ConnectionStrings:kafka=a:1,b:2; client.id='x;''y=' ;ClientRack=text;");
        Assert.Equal(
            "bootstrap.servers=a:1,b:2\nclient.id=x;'y=\nclient.rack=code\nretry.backoff.ms=7", $"{Get<HostedClient>().Settings.Client}");
    }

    [Fact]
    public void A_named_producer_inherits_from_all_producers_and_the_client()
    {
        Set("Kafka:BootstrapServers:0=a:1", "Kafka:BootstrapServers:1=b:2", "Kafka:Producer:LingerMs=5", "Kafka:Producer:BatchSize=9");
        Set("Kafka:Producers:audit:linger.ms=50", "Kafka:Producer:ClientId=p", "Kafka:Consumer:GroupId=g");
        Set("Kafka:Consumer:AllowAutoCreateTopics=false");
        Builder.AddSluice().AddProducer<string, int>("audit");
        ClientSection settings = Get<HostedClient>().Settings;
        Assert.Equal("batch.size=9\nbootstrap.servers=a:1,b:2\nclient.id=p\nlinger.ms=50", $"{settings.Producers.Single().Value}");
        Assert.Equal("batch.size=9\nbootstrap.servers=a:1,b:2\nlinger.ms=5", $"{settings.Client}");
    }

    [Fact]
    public async Task The_start_names_each_problem_once_with_its_path()
    {
        string[] wrong =
        [
            "Kafka:RequestTimeoutMs=soon", "Kafka:ClinetId=x", "Kafka:AutoCreateTopics=1", "Kafka:Producer:GroupId=g",
            "Kafka:Producers:audit:linger.ms=-1", "Kafka:Listeners:orders:Concurency=2", "Kafka:Listeners:orders:Ordering=7",
            "Kafka:Listeners:orders:Retry:InPlaceBackoff=10", "Kafka:Listeners:orders:Consumer:FetchMinBytes=few",
            "Kafka:other:Acks=many", "ConnectionStrings:kafka=a:1;sasl.password=top;secret",
        ];
        Set([.. wrong, "ConnectionStrings:other=b:1"]);
        Builder.Services.AddSingleton<IHostedService>(static _ => throw new InvalidOperationException("This comes too early."));
        Builder.AddSluice().AddProducer<string, int>("audit");
        Builder.AddKeyedSluice("other");
        App.MapTopic("orders", static (string _, KafkaClient _) => { });
        ConfigException failure = await FailToStartAsync();
        Assert.Equal(wrong.Select(static one => one.Split('=')[0]).Order(), failure.Problems.Select(static one => one.Key).Order());
        Assert.Contains("Did you mean Concurrency?", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sections_that_nothing_uses_are_warnings_with_a_suggestion()
    {
        await UseClusterAsync();
        Set("Kafka:Listeners:ordres:Concurrency=2", "Kafka:Prodcuer:LingerMs=1");
        Builder.AddSluice();
        App.MapTopic("orders", See);
        await App.StartAsync(Token);
        Assert.Contains("Kafka:Listeners:ordres: Nothing uses this section. Did you mean orders? (SLU5101)", Warnings);
        Assert.Contains("Kafka:Prodcuer: Nothing uses this section. Did you mean Producer? (SLU5101)", Warnings);
    }

    [Fact]
    public async Task Keys_of_the_application_are_only_mentioned()
    {
        Set("Kafka:OrdersTopic=o", "Kafka:ClientName=n", "Kafka:Topics:0=a", "Kafka:Consumer:Topic=t", "Kafka:BotstrapServer=b:1");
        Builder.AddSluice();
        await App.StartAsync(Token);
        Assert.Equal(5, Warnings.Count(static line => line.Contains("no setting of Sluice", StringComparison.Ordinal)));
        Assert.Single(Warnings, static line => line.Contains("Did you mean bootstrap.servers?", StringComparison.Ordinal));
    }

    [Fact]
    public void Each_client_can_have_any_section()
    {
        Set("Bus:Main:ClientId=main", "Bus:Far:BootstrapServers=far:1", "Kafka:ClientId=ignored");
        Builder.Services.AddSluice(Builder.Configuration.GetSection("Bus:Main"));
        Builder.AddKeyedSluice("far", Builder.Configuration.GetSection("Bus:Far"));
        Assert.Equal("client.id=main", $"{Get<HostedClient>().Settings.Client}");
        Assert.Equal("bootstrap.servers=far:1", $"{Get<HostedClient>("far").Settings.Client}");
    }

    [Fact]
    public async Task A_misspelled_section_does_not_mean_localhost()
    {
        Builder.AddSluice(Builder.Configuration.GetSection("Mesaging"));
        Assert.Contains("Mesaging:BootstrapServers", (await FailToStartAsync()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Services_without_a_host_get_a_client()
    {
        var services = new ServiceCollection();
        services.AddSluice().Services.UseTestCluster(await UseClusterAsync());
        await using ServiceProvider provider = services.BuildServiceProvider();
        Assert.Equal(["orders"], await provider.GetRequiredService<IAdminClient>().ListTopicsAsync(false, Token));
    }

    [Fact]
    public async Task The_section_of_a_listener_wins_over_its_code_and_replaces_lists()
    {
        await UseClusterAsync();
        Set("Kafka:Listeners:ORDERS:groupid=file", "Kafka:Consumer:FetchMinBytes=2", "Kafka:Consumer:MaxPollRecords=3");
        Set("Kafka:Listeners:orders:Retry:TopicDelays:0=00:00:10", "Kafka:Listeners:orders:Retry:TopicDelays:1=1.5m");
        Builder.AddSluice();
        ListenerOptions options = new();
        App.MapTopic("orders", See).WithGroup("code").WithRetry(2, TimeSpan.FromHours(1))
            .Configure(own => (options = own).Consumer.MaxPollRecords = 4);
        await App.StartAsync(Token);
        Assert.Equal([10, 90], options.Retry.TopicDelays.Select(static delay => delay.TotalSeconds));
        Assert.Equal(("file", 2, 4), (options.GroupId, options.Consumer.FetchMinBytes, options.Consumer.MaxPollRecords));
    }

    [Fact]
    public void Every_option_of_a_listener_can_be_configured()
    {
        Assert.Equal(Paths(typeof(ListenerOptions), "").Except(["Consumer", "Retry:ShouldRetry"]).Order(), ListenerSection.Keys.Order());

        static IEnumerable<string> Paths(Type type, string prefix) => type.GetProperties().SelectMany((PropertyInfo one) =>
            one.Name is "Batch" or "Retry" or "DeadLetter" ? Paths(one.PropertyType, $"{one.Name}:") : [prefix + one.Name]);
    }

    [Fact]
    public async Task A_misspelled_connection_name_does_not_mean_localhost()
    {
        Builder.AddSluice("evnets");
        Assert.Equal("ConnectionStrings:evnets", Assert.Single((await FailToStartAsync()).Problems).Key);
    }

    [Fact]
    public async Task A_keyed_client_has_its_own_cluster_and_tests_replace_the_logins_of_production()
    {
        TestCluster first = await UseClusterAsync();
        await using TestCluster second = await TestCluster.StartAsync(null, Token);
        Set("ConnectionStrings:kafka=prod:1;security.protocol=SASL_SSL;sasl.mechanism=PLAIN;ssl.ca.location=/missing.pem");
        Builder.AddSluice().AddConsumer<Ignore, string>();
        Builder.AddKeyedSluice("far").AddTopic("news").AddProducer<int, string>().Services.UseTestCluster(second, "far");
        App.MapTopic("news", static (string text, KafkaClient near) => near.ProduceAsync("orders", text)).WithClient("far");
        await App.StartAsync(Token);
        await Get<IProducer<int, string>>("far").ProduceAsync("news", 1, "copied", null, Token);
        Get<IConsumer<Ignore, string>>().Assign([new TopicPartitionOffset("orders", 0, 0)]);
        Assert.Equal("copied", (await Get<IConsumer<Ignore, string>>().ConsumeAsync(Token).FirstAsync(Token)).Value);
        Assert.Single(await first.Topic("orders").ReadAsync<string>(Token));
        Assert.Equal(["news"], await Get<IAdminClient>("far").ListTopicsAsync(false, Token));
        await App.StopAsync(Token);
    }
}
