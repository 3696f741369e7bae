using Sluice.Base;
using Sluice.Base.Transports.Memory;
using Sluice.Metadata.Health;
using Sluice.Server.Settings;
using Sluice.Stepped;

namespace Sluice.Simulation.SickNodes;

/// <summary>
/// The nodes of a run with sick nodes. Unlike in other runs, timeouts and sizes keep their defaults, because the limits on waiting are
/// promised only for those.
/// </summary>
internal sealed class SickPlan
{
    public const string DataDirectory = "/data";

    private const int SeparateControllers = 3;
    private const int MaxCombinedNodes = 5;

    private readonly bool _hasSeparateControllers;

    public SickPlan(Prng random, bool hasSeveralGroups)
    {
        Brokers = hasSeveralGroups ? ProbeGroups.MaxActiveMembers + 1 + random.NextInt(5) : 3 + random.NextInt(3);
        _hasSeparateControllers = random.NextInt(3) == 0;
        IsDynamic = random.NextInt(2) == 0;
        Options = new ClusterOptions
        {
            InterleaveOneIn = random.NextInt(4) == 0 ? 100 : 0,
            Network = new MemoryNetworkSettings(CanSendFile: random.NextInt(2) == 0),
        };
        Settings =
        [
            ("min.insync.replicas", "2"), ("default.replication.factor", "3"), ("offsets.topic.num.partitions", $"{Brokers}"),
            ("sluice.demotion.hold.ms", $"{1000 + random.NextInt(5000)}"),
            .. NoFlushing.Unless(isFlushing: random.NextInt(3) != 1),
            ("log.dirs", random.NextInt(2) == 0 ? DataDirectory : $"{DataDirectory},/more"),
            ("metadata.log.dir", random.NextInt(2) == 0 ? DataDirectory : "/metadata"),
            ("log.roll.ms", $"{2000 + random.NextInt(60_000)}"),

            // A wrong clock gets many chances to expire something.
            ("log.initial.task.delay.ms", "1"), ("log.retention.check.interval.ms", $"{200 + random.NextInt(2000)}"),
            ("offsets.retention.minutes", "10080"), // unless it is set, offsets that point into the log never expire
            ("offsets.retention.check.interval.ms", $"{200 + random.NextInt(2000)}"),
            ("producer.id.expiration.check.interval.ms", $"{200 + random.NextInt(2000)}"),
        ];
    }

    public int Brokers { get; }

    public int Nodes => Brokers + (_hasSeparateControllers ? SeparateControllers : 0);

    public bool IsDynamic { get; }

    public ClusterOptions Options { get; }

    public IReadOnlyList<(string Name, string Value)> Settings { get; }

    public ProcessRoles RolesOf(int id)
    {
        if (id > Brokers) return ProcessRoles.Controller;
        return _hasSeparateControllers || id > MaxCombinedNodes ? ProcessRoles.Broker : ProcessRoles.Broker | ProcessRoles.Controller;
    }
}
