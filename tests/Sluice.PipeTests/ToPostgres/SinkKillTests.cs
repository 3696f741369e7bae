using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>Each side is killed while records flow. The table has no key, so it would show a repeated record.</summary>
[Trait("Category", "Slow")]
public sealed class SinkKillTests
{
    [Fact]
    public async Task Each_record_is_stored_once_although_a_pipe_the_broker_and_the_database_are_killed()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        var database = new TestDatabase(server, "postgres");
        await database.ExecuteAsync("CREATE TABLE t (v int)");
        await using var rig = new SinkRig(await TestCluster.StartAsync(static options => options.Topic("in", 4).UseTcp = true), database);
        string[] flags = ["-b", rig.Cluster.BootstrapServers, "-X", "default.api.timeout.ms=600000", "--interval", "100ms"];
        using var first = new ChildProcess([SluiceProgram.Path, .. rig.Command(flags)]) { Name = "the first pipe" };
        first.Start();
        await using RunningPipe second = rig.Start();
        using var stop = new CancellationTokenSource();
        Task<int> sending = SendAsync(rig.Client, stop.Token);

        await Until.TrueAsync(async () => HasStored(first) && await CountMembersAsync() == 2, what: "both pipes run");
        first.Kill();
        await WaitForAllPartitionsAsync();

        await server.KillAsync();
        await second.SaysAsync("the database");
        await server.StartAsync();
        await WaitForAllPartitionsAsync();

        await rig.Cluster.Brokers[0].KillAsync();
        await rig.Cluster.Brokers[0].StartAsync();
        await WaitForAllPartitionsAsync();
        await second.StopAsync();

        await stop.CancelAsync();
        int sent = await sending;
        await rig.CatchUpAsync();
        Assert.Equal([$"{sent}|{sent}|{sent - 1}"], await database.QueryAsync("SELECT count(*), count(DISTINCT v), max(v) FROM t"));

        async Task<int> CountMembersAsync() => (await rig.Client.Admin.DescribeGroupAsync("sluice-pipe.p")).Members.Count;

        async Task WaitForAllPartitionsAsync()
        {
            long[] before = [.. (await rig.ReadOffsetsAsync()).Select(long.Parse)];
            await Until.TrueAsync(
                async () => (await rig.ReadOffsetsAsync()).Select(long.Parse).Zip(before).All(static one => one.First > one.Second + 20),
                pauseMs: 250, what: "each partition advances");
        }
    }

    private static bool HasStored(ChildProcess pipe)
    {
        pipe.ThrowIfFailed();
        return pipe.Lines.Any(static line => line.StartsWith("Moved ", StringComparison.Ordinal) && line[6] != '0');
    }

    /// <summary>Sends the numbers from 0 on, and returns how many.</summary>
    private static async Task<int> SendAsync(KafkaClient client, CancellationToken stop)
    {
        await using var producer = client.CreateProducer<string?, string>(new ProducerConfig { DeliveryTimeoutMs = 600_000 });
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        int sent = 0;
        for (; !stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None); sent += 40)
        {
            await producer.ProduceAllAsync(Enumerable.Range(sent, 40).Select(CreateRecord), CancellationToken.None);
        }
        return sent;

        static ProducerRecord<string?, string> CreateRecord(int v) => new("in", null, $"{{\"v\":{v}}}") { Partition = v % 4 };
    }
}
