using Sluice.Replication.Raft;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Quorums;

/// <summary>What must hold for the voters that the controller chooses. It knows nothing of the rule by which that is done.</summary>
internal sealed class ManagedVoterChecker(RackedCluster cluster, ClusterWorld world)
{
    private ReplicaKey[] _voters = [];
    private long _offset = -1;

    /// <summary>How often the committed voters have changed.</summary>
    public int Changes { get; private set; }

    /// <summary>A node that must get no vote, because it is drained.</summary>
    public int Drained { get; set; } = -1;

    public void Check()
    {
        if (cluster.Nodes.Leader?.Metadata!.Node is not { } leader || leader.HighWatermark <= _offset) return;
        ReplicaKey[] before = _voters;
        _offset = leader.HighWatermark;
        _voters = Array.ConvertAll(leader.CommittedMembership.Voters.All.ToArray(), static voter => voter.Key);
        if (before.Length == 0 || before.SequenceEqual(_voters)) return;
        Changes++;
        world.Tally.Count(Counter.VoterChanges);
        string change = $"the voters were {Name(before)}, and are {Name(_voters)}";
        world.Trace.Add($"{change}");
        if (_voters.Except(before).Any(key => key.Id == Drained)) throw new ViolationException("drained-voter", change);

        // The vote of a former disk has to go before that of the new one can come.
        bool isDiskLost = before.Except(_voters).Any(key => world.WithNewDisk.Contains(key.Id));
        if (_voters.Length < Math.Min(3, before.Length) && !isDiskLost) throw new ViolationException("too-few-voters", change);
    }

    /// <summary>Returns true if the voters run, and survive the loss of a node and of a rack as far as these nodes allow.</summary>
    /// <param name="usable">The nodes that run, and may get a vote.</param>
    public bool AreSound(int[] usable)
    {
        int[] voters = cluster.Voters;
        if (voters.Length is not (3 or 5) || !Array.TrueForAll(_voters, IsRunning)) return false;
        int[] racks = [.. usable.Union(voters).CountBy(cluster.RackOf).Select(static rack => rack.Value)];
        int most = voters.CountBy(cluster.RackOf).Max(static rack => rack.Value);
        if (racks.Length >= 3) return 2 * most < voters.Length && (voters.Length == 5 || racks.Sum(static size => Math.Min(2, size)) < 5);
        bool isEvenlySpread = racks.Length == 1 || most == Math.Max((voters.Length + 1) / 2, voters.Length - racks.Min());
        return voters.Length == (racks.Sum() >= 5 ? 5 : 3) && isEvenlySpread;

        bool IsRunning(ReplicaKey key) =>
            cluster[key.Id].Metadata?.Node is { Recovery.IsUnderWay: false } node && node.Settings.Local == key;
    }

    private static string Name(ReplicaKey[] voters) => string.Join('+', voters.Select(static key => key.Id));
}
