using System.Diagnostics;
using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>
/// Under load, three nodes become five. Then one dies for good, another is removed, and a third loses its disk.
/// <para>No write may fail or be lost, partitions must get back to three replicas without an operator's command, and the brokers' data
/// sizes may differ by at most 15 %.</para>
/// </summary>
internal sealed class GrowRun(Machines machines, KafkaClient kafka)
{
    private const int Replicas = 3;
    private const double MaxDifference = 0.15;

    /// <summary><c>./campaign grow</c></summary>
    public static async Task RunAsync(Campaign campaign)
    {
        var random = new Random(campaign.Seed());
        var machines = campaign.Own(new Machines(campaign.Program, campaign.BeginIsolated()));
        await using KafkaClient kafka = machines.Found(1, 2, 3);
        machines.Run("health", "--exit-when-healthy");

        // The sizes differ, so that equal numbers of replicas are not enough for equal bytes.
        JudgedTopic large = new("large", 15, 8000) { PauseMs = 250 }, small = new("small", 16, 200) { PauseMs = 250 };
        foreach (JudgedTopic topic in (JudgedTopic[])[large, small])
        {
            await kafka.Admin.CreateTopicAsync(topic.Name, topic.Partitions);
            await topic.WriteAsync(kafka, rounds: 200);
        }
        await large.WriteDuringAsync(kafka, () => small.WriteDuringAsync(kafka, () => new GrowRun(machines, kafka).PlayAsync(random)));
        await large.VerifyAsync(kafka);
        await small.VerifyAsync(kafka);
    }

    private async Task PlayAsync(Random random)
    {
        int[] nodes = [1, 2, 3, 4, 5];
        random.Shuffle(nodes);
        (int killed, int removed, int wiped) = (nodes[0], nodes[1], nodes[2]);

        machines.Add(4, 5);
        await SettleAsync("grown", nodes, voters: 5);

        machines[killed].Kill();
        await SettleAsync($"node {killed} killed", nodes[1..], voters: 3);

        await InterruptRemovalAsync(removed);
        machines.Run("remove", $"{removed}", "--yes", "--throttle", "5MB");
        machines.Run("remove", $"{removed}", "--yes");
        Assert.Equal(0, machines[removed].Stop());
        machines.Run("remove", $"{killed}", "--yes");
        await SettleAsync($"nodes {removed} and {killed} removed", nodes[2..], voters: 3);

        machines.Run("may-stop", $"{wiped}", "--wait");
        machines.ReplaceDisk(wiped);
        await SettleAsync($"disk of node {wiped} replaced", nodes[2..], voters: 3);
        machines.Run("health", "--exit-when-healthy");
    }

    /// <summary>Kills the command in the middle of its moves.</summary>
    private async Task InterruptRemovalAsync(int node)
    {
        using ChildProcess command = machines.Begin("remove", $"{node}", "--yes", "--throttle", "100KB");
        await Until.ClusterSaysAsync("replicas move", async () =>
        {
            command.ThrowIfFailed();
            return (await kafka.Admin.ListPartitionReassignmentsAsync()).Any(move => move.Removing.Contains(node));
        }, SluiceProgram.Patience);
    }

    /// <summary>Waits until all replicas are in sync on these brokers, and the brokers have about the same bytes.</summary>
    private async Task SettleAsync(string step, int[] brokers, int voters)
    {
        long start = Stopwatch.GetTimestamp();
        long[] bytes = [];
        try
        {
            await Until.ClusterSaysAsync($"the cluster has settled ({step})", IsSettledAsync, SluiceProgram.Patience);
        }
        finally
        {
            Console.WriteLine($"{step}: after {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s, bytes {string.Join(' ', bytes)}");
        }

        async Task<bool> IsSettledAsync()
        {
            machines.ThrowIfFailed();
            var topics = await kafka.Admin.DescribeTopicsAsync(await kafka.Admin.ListTopicsAsync(includeInternal: true));
            bool areWhole = topics.SelectMany(static topic => topic.EnsureSuccess().Partitions)
                .All(partition => partition.Replicas.Count == Replicas && partition.InSync.Intersect(brokers).Count() == Replicas);
            bytes = await ReadBytesAsync(brokers);
            var quorum = await kafka.Admin.DescribeMetadataQuorumAsync();
            return areWhole && bytes.Max() <= bytes.Min() * (1 + MaxDifference)
                && quorum.Voters.Count == voters && quorum.Voters.All(voter => brokers.Contains(voter.Id));
        }
    }

    private async Task<long[]> ReadBytesAsync(int[] brokers) =>
    [
        .. from broker in await kafka.Admin.DescribeLogDirectoriesAsync(brokers.Order())
           select broker.EnsureSuccess().SelectMany(static directory => directory.Replicas).Sum(static replica => replica.SizeBytes),
    ];
}
