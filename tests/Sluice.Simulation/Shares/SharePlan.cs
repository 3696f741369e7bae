using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>What the share groups of a run are like.</summary>
internal sealed class SharePlan
{
    public const string Topic = "queue";

    public SharePlan(Prng random, short replicas, int minInSync)
    {
        Replicas = replicas;
        Partitions = 1 + random.NextInt(3);
        Groups = random.NextInt(3) == 0 ? ["workers", "auditors"] : ["workers"];
        LockMs = 1000 + random.NextInt(1000);
        DeliveryLimit = 2 + random.NextInt(9);
        IsCompact = random.NextInt(4) == 0;
        DeletesRecords = !IsCompact && random.NextInt(5) == 0;
        PruneIntervalMs = 200 + random.NextInt(5000);
        Settings =
        [
            ("share.coordinator.state.topic.num.partitions", "2"),
            ("share.coordinator.state.topic.replication.factor", $"{replicas}"),
            ("share.coordinator.state.topic.min.isr", $"{minInSync}"),
            ("share.coordinator.state.topic.prune.interval.ms", $"{PruneIntervalMs}"),
            ("share.coordinator.snapshot.update.records.per.snapshot", $"{random.NextInt(1 << random.NextInt(9))}"),
            ("share.coordinator.write.timeout.ms", $"{500 + random.NextInt(5000)}"),
            ("group.share.min.record.lock.duration.ms", "1000"), ("group.share.record.lock.duration.ms", $"{LockMs}"),
            ("group.share.delivery.count.limit", $"{DeliveryLimit}"),
            ("group.share.partition.max.record.locks", $"{100 << random.NextInt(3)}"),
            ("group.share.min.heartbeat.interval.ms", "1"), ("group.share.heartbeat.interval.ms", $"{50 + random.NextInt(300)}"),
            ("group.share.min.session.timeout.ms", "1"), ("group.share.session.timeout.ms", $"{1000 + random.NextInt(2000)}"),
            ("group.share.assignment.interval.ms", $"{random.NextInt(2) * 300}"),
            ("request.timeout.ms", $"{2000 + random.NextInt(10_000)}"),
        ];
    }

    public short Replicas { get; }

    public int Partitions { get; }

    public string[] Groups { get; }

    public int LockMs { get; }

    public int DeliveryLimit { get; }

    public int PruneIntervalMs { get; }

    public bool IsCompact { get; }

    public bool DeletesRecords { get; }

    public (string, string)[] Settings { get; }

    /// <summary>Creates the topic, lets the groups begin at its start, and returns its id.</summary>
    public Uuid Prepare(SteppedClient admin)
    {
        foreach (string group in Groups)
        {
            if (admin.AlterGroup(group, ("share.auto.offset.reset", "earliest")) is var error and not ErrorCode.None)
                throw new ViolationException("unexpected-answer", $"the settings of {group} get {error}");
        }
        return admin.CreateTopic(
            Topic, Partitions, Replicas,
            IsCompact ? [("cleanup.policy", "compact"), ("segment.ms", "200"), ("min.cleanable.dirty.ratio", "0.01")] : []);
    }
}
