using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Replication.Raft;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Gives the controller reasons to move replicas by itself, and watches the moves. No client reassigns partitions in such a run. Random
/// faults hardly ever leave the controller the calm that it waits for, so they pause until a move has begun.
/// </summary>
internal sealed class ClusterBalancing(ClusterWorld world, ClusterFaults faults, Action<Func<bool>> stepUntil)
{
    /// <summary>A smaller gain is no progress, so that moves of ever new, small topics can't keep a run alive.</summary>
    private const int LeastGain = 100;

    private readonly Dictionary<(Uuid Topic, int Partition), int[]> _targets = [];
    private readonly Dictionary<(Uuid Topic, int Partition, int Broker), long> _leastLags = [];
    private long _offset;

    /// <summary>True if the controller has noted that it has balanced all brokers, and no move is left.</summary>
    public bool IsDone => world.AreAllInSync
        && world.NewestImage?.Configs.Value(ConfigResource.ClusterDefault, "sluice.balance.brokers")
            == string.Join(',', world.Brokers.Select(static one => one.Id));

    private bool IsMoving => world.Partitions.Any(static partition => partition.IsReassigning);

    public static (string, string)[] DrawSettings(Prng random) =>
        [("sluice.balance.enable", "true"), ("sluice.balance.dead.broker.ms", $"{1 + random.NextInt(3000)}")];

    /// <summary>Takes a broker of a healthy cluster away. Returns while it is being replaced, or filled again after its return.</summary>
    public void Provoke()
    {
        SteppedMember away = world.Brokers[world.Random.NextInt(world.Brokers.Length)];
        VoterSet? voters = world.Cluster.Leader?.Metadata!.Node.Membership.Voters;
        if (voters is null || (voters.Count < 3 && voters.Find(away.Id) is not null)) return;
        faults.TakeAway(away);
        stepUntil(() => IsMoving || IsReplaced(away.Id));
        if (world.Random.NextInt(2) == 0) return;
        stepUntil(() => IsReplaced(away.Id));
        faults.Heal(stepUntil);
        stepUntil(() => IsMoving || IsDone);
    }

    public void BeginWait() => _leastLags.Clear();

    /// <summary>
    /// Returns true if a moving replica lacks fewer records than ever since <see cref="BeginWait"/>. So a move that stands still, loses
    /// ground or is made again shows no progress.
    /// </summary>
    public bool HasGained()
    {
        bool hasGained = false;
        foreach (TopicImage topic in world.NewestImage?.Topics.ByName.Values ?? [])
        {
            foreach ((int index, PartitionImage partition) in topic.Partitions.Index())
            {
                foreach (int broker in partition.AddingReplicas)
                {
                    var name = new ClusterPartition(topic.Name, index, Model: null!);
                    if (ClusterChecker.Find(world.Cluster.Members[broker - 1], name)?.Lag is not (> 0 and long lag)) continue;
                    (Uuid, int, int) key = (topic.Id, index, broker);
                    if (_leastLags.TryAdd(key, lag) || lag > _leastLags[key] - LeastGain) continue;
                    (_leastLags[key], hasGained) = (lag, true);
                }
            }
        }
        return hasGained;
    }

    /// <summary>Counts the moves. However they are interrupted, none may change the number of replicas.</summary>
    public void Check()
    {
        if (world.NewestImage is not { } image || image.Provenance.Offset <= _offset) return;
        _offset = image.Provenance.Offset;
        foreach (TopicImage topic in image.Topics.ByName.Values)
        {
            foreach ((int index, PartitionImage partition) in topic.Partitions.Index())
            {
                int[] target = [.. partition.Replicas.Except(partition.RemovingReplicas)];
                int[] before = _targets.GetValueOrDefault((topic.Id, index), target);
                if (target.Length != before.Length)
                    throw new ViolationException("replication-factor", $"{topic.Name}-{index} has {partition.Describe()}");
                world.Tally.Count(Counter.AutomaticMoves, target.Except(before).Count());
                _targets[(topic.Id, index)] = target;
            }
        }
    }

    private bool IsReplaced(int broker) =>
        !world.NewestImage!.Topics.Find(ClusterPlan.Topic)!.Partitions.Any(partition => partition.Replicas.Contains(broker));
}
