using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Streams;
using Sluice.StreamsTests.Runtime;
using Xunit;

namespace Sluice.StreamsTests.State;

/// <summary>
/// An application goes on with the state that a release has stored. That release had the orders ann:10, bob:20 and ann:30, and the steps of
/// tests/Released/streams.cs.txt.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ReleasedStateTests
{
    /// <summary>The records and the offsets are years old, and must not expire.</summary>
    private static readonly string[] NoRetention =
    [
        "offsets.retention.minutes=2147483647", "log.initial.task.delay.ms=86400000", "log.cleaner.enable=false",
        "sluice.console.listeners=", "sluice.http.listeners=",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Release.With), "streams", MemberType = typeof(Release))]
    public Task The_stores_on_disk_have_the_counts_windows_and_waiting_records(string version) => GoOnAsync(version, "state");

    [Theory]
    [MemberData(nameof(Release.With), "streams", MemberType = typeof(Release))]
    public Task The_changelogs_have_them_too(string version) => GoOnAsync(version, "empty");

    private static async Task GoOnAsync(string version, string stateFolder)
    {
        using var folder = new TemporaryDirectory();
        new Release(version).Unpack("streams", folder.Path);
        using NodeProcess node = NodeProcess.Up(
            folder["streams"], [.. NoRetention.SelectMany(static setting => (string[])["--override", setting])]);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["ConnectionStrings:kafka"] = node.Bootstrap;
        builder.AddSluice();
        using IHost host = builder.Build();
        IStreamsApplication shop = host.MapStreams("shop", Describe, options =>
        {
            options.StateDirectory = folder[stateFolder];
            options.UseSqlite();
        });
        KafkaClient kafka = host.Services.GetRequiredService<KafkaClient>();
        await kafka.ProduceAsync("payments", "bob", "25", cancellationToken: Token);
        await kafka.ProduceAsync("orders", "ann", "200", cancellationToken: Token);

        await host.StartAsync(Token);
        await shop.WaitUntilIdleAsync(ShopFixture.Patience, Token);

        Assert.Equal(4, await shop.Store<string, long>("counts").GetAsync("all", Token));
        Assert.Equal(["ann 10", "bob 20", "ann 40", "ann 240"], await ReadAsync("sums", 4));
        Assert.Equal(["ann 2", "bob 1"], (await ReadAsync("hours", 2)).Order());
        Assert.Equal(["bob 20+25"], await ReadAsync("paid", 1));
        await host.StopAsync(Token);

        ValueTask<string[]> ReadAsync(string topic, int count) =>
            kafka.ConsumeAsync<string>(topic, from: StartFrom.Beginning, cancellationToken: Token)
                .Take(count).Select(static record => $"{record.Key} {record.Value}").ToArrayAsync(Token);
    }

    private static void Describe(StreamsBuilder streams)
    {
        KStream<string, string> orders = streams.From<string, string>("orders", time: ToTime);
        KStream<string, string> payments = streams.From<string, string>("payments", time: ToTime);
        orders.GroupBy("all", static _ => "all").Count("counts");
        orders.GroupByKey().Window(TimeWindows.Tumbling(TimeSpan.FromHours(1), grace: TimeSpan.Zero)).Count("hourly")
            .WhenClosed().SelectKey(static (window, _) => window.Key).Select(static count => $"{count}").To("hours");
        orders.Join("paid", payments, within: TimeSpan.FromHours(1)).Select(static pair => $"{pair.Left}+{pair.Right}").To("paid");
        orders.Process("sums", static (string minute, KeyState<long> sum) => sum.Value += ToNumber(minute))
            .Select(static sum => $"{sum}").To("sums");

        static DateTimeOffset ToTime(string minute) => DateTimeOffset.UnixEpoch.AddMinutes(ToNumber(minute));

        static int ToNumber(string minute) => int.Parse(minute, CultureInfo.InvariantCulture);
    }
}
