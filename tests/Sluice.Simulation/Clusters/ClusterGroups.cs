using System.Globalization;
using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Workloads;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Groups that divide the partitions of a topic among their members: a classic one, a consumer group (KIP-848), and one whose members use
/// both protocols. The last one becomes a classic group whenever its newer member leaves, and a consumer group again when that one is back.
/// </summary>
internal sealed class ClusterGroups
{
    /// <summary>The faults must end after this time, so that the first member of the mixed group keeps its session.</summary>
    public const int LongestFaultsMs = 45_000;

    private const string Classic = "classic";
    private const string Consumer = "consumer";
    private const string Mixed = "mixed";

    private readonly List<ClusterMember>[] _groups = [[], [], []];
    private readonly int _partitions;
    private bool _isMixedBegun;

    public ClusterGroups(ClusterWorld world, MemberPlan plan, string topic, Uuid topicId)
    {
        _partitions = plan.Partitions;
        var generations = new GenerationModel(world: null);
        var owners = new OwnerModel();
        var mixedOwners = new OwnerModel();
        var mixedGenerations = new GenerationModel(world: null, mixedOwners);

        // The first member always stays, and the faults end before it is taken for dead. If all were gone, the next one would begin a new
        // group with the first epoch, as in Kafka.
        MemberPlan mixed = plan with { Group = Mixed, Topic = topic, SessionTimeoutMs = 60_000, RebalanceTimeoutMs = 60_000 };
        for (int i = 0; i < 2 + world.Random.NextInt(2); i++)
        {
            string? instanceId = world.Random.NextInt(3) == 0 ? $"static-{i}" : null;
            _groups[0].Add(new ClusterClassicMember(
                world, $"classic-{i}", plan with { Group = Classic, InstanceId = instanceId }, topic, generations));
            _groups[1].Add(new ClusterConsumerMember(
                world, $"consumer-{i}", plan with { Group = Consumer }, topic, topicId, owners, isStatic: world.Random.NextInt(3) == 0));
            _groups[2].Add(i == 1
                ? new ClusterConsumerMember(world, $"mixed-{i}", mixed, topic, topicId, mixedOwners)
                : new ClusterClassicMember(world, $"mixed-{i}", mixed with { MayLeave = i > 0 }, topic, mixedGenerations));
        }
    }

    public static IReadOnlyCollection<string> Names => [Classic, Consumer, Mixed];

    /// <summary>True if all groups are stable and all partitions have owners.</summary>
    public bool AreStable => _groups.All(members => ClusterMember.AreStable(members, _partitions));

    private IEnumerable<ClusterMember> Members => _groups.SelectMany(static members => members);

    /// <summary>Settings of the brokers that let them find out quickly that a member is gone.</summary>
    public static List<(string, string)> DrawSettings(Prng random, MemberPlan plan) =>
    [
        ("group.min.session.timeout.ms", "1"),
        ("group.initial.rebalance.delay.ms", Text(random.NextInt(500))),
        ("group.consumer.min.session.timeout.ms", "1"),
        ("group.consumer.session.timeout.ms", Text(plan.SessionTimeoutMs)),
        ("group.consumer.min.heartbeat.interval.ms", "1"),
        ("group.consumer.heartbeat.interval.ms", Text(plan.HeartbeatMs)),
        ("group.consumer.assignment.interval.ms", Text(random.NextInt(500))),
    ];

    public static MemberPlan DrawPlan(Prng random, int partitions)
    {
        int heartbeatMs = 100 + random.NextInt(400);
        return new MemberPlan("", partitions)
        {
            HeartbeatMs = heartbeatMs,
            SessionTimeoutMs = (2 * heartbeatMs) + 500 + random.NextInt(2500),
            RebalanceTimeoutMs = 500 + random.NextInt(2000),
        };
    }

    public void Turn()
    {
        _isMixedBegun |= _groups[2][0].Owned.Count > 0;
        foreach (ClusterMember member in _isMixedBegun ? Members : Members.Except(_groups[2].Skip(1))) member.Turn();
    }

    public void BeginLast()
    {
        foreach (ClusterMember member in Members) member.BeginLast();
    }

    public string Describe() => string.Join("\n", Members);

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}
