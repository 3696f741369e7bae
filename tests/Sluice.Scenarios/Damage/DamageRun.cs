using System.Diagnostics;
using Xunit;

namespace Sluice.Scenarios.Damage;

/// <summary>
/// Rounds of damage under load. Each begins and ends with replicas that are in sync and equal.
/// <para>Up to three nodes are damaged at once, while each record keeps one good copy. After each round, a scrub must leave no damage, and
/// readers must get each record once.</para>
/// </summary>
internal sealed class DamageRun(ProcessCluster cluster, Random random)
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private const int PartlyDone = 6;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>All replicas have the records below these offsets, and the groups have read them.</summary>
    private Dictionary<TopicPartition, long> _settled = [];

    /// <summary><c>./campaign damage</c></summary>
    public static async Task RunAsync(Campaign campaign)
    {
        (int rounds, int seed, int port) = (campaign.Number("--rounds", 100), campaign.Seed(), campaign.Port(29_000));
        campaign.Begin();
        var cluster = campaign.Own(new ProcessCluster(campaign.Program, 3, port) { Patience = Patience });
        await cluster.StartAsync(
            "log.roll.ms=5000", "log.roll.jitter.ms=2000", "log.index.interval.bytes=1024", "log.segment.delete.delay.ms=100",
            "log.cleaner.backoff.ms=1000", "log.cleaner.min.cleanable.ratio=0.2", "log.initial.task.delay.ms=0",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "auto.leader.rebalance.enable=false",
            "sluice.log.scrub.max.bytes.per.second=1000000000");
        await new DamageRun(cluster, new Random(seed)).RunAsync(rounds);
    }

    private async Task RunAsync(int rounds)
    {
        await using var load = new DamageLoad(cluster);
        await load.StartAsync();
        await SettleAsync(load);
        for (int round = 1; round <= rounds; round++)
        {
            NodeProcess[] victims = [.. cluster.Nodes.OrderBy(_ => random.Next()).Take(random.GetItems<int>([1, 1, 1, 2, 2, 3], 1)[0])];
            TopicPartition[] targets = [.. DamageLoad.Partitions.GroupBy(static one => one.Topic)
                .Select(topic => topic.ElementAt(random.Next(topic.Count()))).OrderBy(_ => random.Next()).Take(3)];
            Say($"round {round}");
            await PlayAsync(load, victims, targets);
        }
        foreach (TopicPartition partition in DamageLoad.Partitions) await CheckAsync(load, partition);
        await load.FinishAsync();
        Say($"{CountLines("Found damage in")} findings, {CountLines("Repaired ")} repairs, {_settled.Values.Sum():N0} offsets");
    }

    private async Task PlayAsync(DamageLoad load, NodeProcess[] victims, TopicPartition[] targets)
    {
        Dictionary<TopicPartition, Harms> harms = targets.ToDictionary(static one => one, one => new Harms(one, _settled[one], random));
        foreach (NodeProcess node in victims)
        {
            NodeState state = random.GetItems([NodeState.Running, NodeState.Running, NodeState.Stopped, NodeState.Killed], 1)[0];

            // Without a quorum, a node waits long before it stops.
            if (state == NodeState.Stopped && cluster.Nodes.Count(static one => one.IsRunning) < 3) state = NodeState.Killed;
            if (state == NodeState.Stopped) node.Stop(Patience);
            if (state == NodeState.Killed) node.Kill();
            foreach (Harms one in harms.Values) Say($"  node {node.Id}, {state}: {one.Add(node, state)}");
        }

        // A node serves what it has written or checked without another check, so only a new process finds damage by a read.
        bool readsFirst = random.Next(3) > 0 && victims.All(static node => !node.IsRunning);
        await cluster.HealAsync();
        if (readsFirst)
        {
            await WaitUntilInSyncAsync();
            await cluster.Admin.ElectLeadersAsync(targets);
            foreach (TopicPartition partition in targets) await load.ReadAsync(partition, _settled);
        }
        await Until.TrueAsync(() => Task.FromResult(Scrub()), Patience, what: "a scrub has reached all nodes");
        await SettleAsync(load);
        foreach (TopicPartition partition in targets) await CheckAsync(load, partition);
    }

    private bool Scrub()
    {
        cluster.ThrowIfFailed();
        ProgramResult result = SluiceProgram.RunAs(cluster.Nodes[0].Program, null, "cluster", "scrub", "-b", cluster.Servers);
        Assert.True(result.ExitCode is 0 or PartlyDone, $"The scrub has failed: {result}");
        return result.ExitCode == 0;
    }

    private async Task SettleAsync(DamageLoad load)
    {
        await cluster.WaitUntilAsync("all partitions have new records", async () =>
        {
            var ends = await cluster.Admin.ListOffsetsAsync(DamageLoad.Partitions, OffsetSpec.Latest);
            var next = DamageLoad.Partitions.Zip(ends, static (one, end) => (one, end.EnsureSuccess().Offset.Value)).ToDictionary();
            if (next.Any(end => end.Value <= _settled.GetValueOrDefault(end.Key))) return false;
            _settled = next;
            return true;
        });
        await WaitUntilInSyncAsync();
        await cluster.WaitUntilAsync("the groups have read on", () => load.HaveReadAsync(_settled));
    }

    private async Task WaitUntilInSyncAsync()
    {
        foreach (string topic in DamageLoad.Partitions.Select(static one => one.Topic).Distinct())
        {
            await cluster.WaitUntilAsync($"all replicas of {topic} are in sync", async () =>
                (await cluster.Admin.DescribeTopicAsync(topic)).Partitions.All(static one => one is { InSync.Count: 3, Offline: [] }));
        }
    }

    private async Task CheckAsync(DamageLoad load, TopicPartition partition)
    {
        // The cleaner swaps files meanwhile, and the metadata may lag. Damage would stay, because nothing looks for it now.
        string? difference = null;
        Until.Holds(
            () => (difference = ReplicaComparison.FindDifference(cluster.Nodes, partition, _settled[partition])) is null,
            TimeSpan.FromSeconds(15), pauseMs: 300);
        Assert.True(difference is null, difference);
        await load.ReadAsync(partition, _settled);
    }

    private int CountLines(string text) =>
        cluster.Nodes.Sum(node => node.Lines.Count(line => line.Contains(text, StringComparison.Ordinal)));

    private void Say(string text) => Console.WriteLine($"{_clock.Elapsed.TotalSeconds,4:0} s: {text}");
}
