using Sluice.Mirroring.Rules;
using Sluice.Operations.Fetching;

namespace Sluice.Mirroring;

/// <summary>A topic that is being mirrored.</summary>
internal sealed class MirroredTopic(string name, MirrorReport report)
{
    public string Name => name;

    public MirroredPartition[] Logs { get; set; } = [];

    /// <summary>Whether its settings were read on both sides.</summary>
    public bool IsDescribed { get; set; }

    /// <summary>No record is copied before the settings, or the target's retention could delete it.</summary>
    public bool IsConfigured { get; set; }

    /// <summary>What would happen to its settings. Only a dry run keeps the plan.</summary>
    public SettingsPlan? Plan { get; private set; }

    /// <summary>The replication factor with which the mirror creates the topic.</summary>
    public short? PlannedReplicas { get; set; }

    /// <summary>The partition count to which the target has last agreed to grow the copy.</summary>
    public int AcceptedPartitions { get; set; }

    /// <summary>Changes of which the target has accepted none. They are not offered again in every round.</summary>
    public string? FruitlessOffer { get; set; }

    /// <summary>Whether records may vanish from the middle of the log, on either side.</summary>
    public bool IsCompacted { get; set; }

    /// <summary>For how long the source keeps a tombstone at least.</summary>
    public long TombstoneMs { get; set; }

    /// <summary>Null if the target deletes no copy early, or if the user allows that.</summary>
    public EarlyExpiry? Expiry { get; set; }

    /// <summary>Whether it is a schedule topic on either side, even a paused one.</summary>
    public bool IsSchedule { get; set; }

    /// <summary>The topic to which the source delivers the scheduled records, or null if the source delivers none.</summary>
    public string? DeliversTo { get; set; }

    /// <summary>Whether the target sets the timestamps of produced records itself.</summary>
    public bool HasAppendTime { get; set; }

    /// <summary>The target's <c>max.message.bytes</c>.</summary>
    public int MaxBatchBytes { get; set; }

    /// <summary>The size up to which batches may be joined. It also holds once the target has got the source's settings.</summary>
    public int MaxJoinedBytes { get; set; }

    /// <summary>For how many rounds in a row the source has lacked it. A broker that has just started may not know it yet.</summary>
    public int Misses { get; set; }

    /// <summary>True if it has a problem that only a person can solve.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Reports what a plan has found, and stops the topic if the plan refuses it.</summary>
    public void Adopt(SettingsPlan plan, bool isDryRun)
    {
        if (isDryRun) Plan = plan;
        if (plan.Refusal is { } refusal) Stop(refusal);
        else foreach (Finding difference in plan.Differences) report.Note(difference, name);
    }

    /// <exception cref="CommandFailedException">The target would delete some of the batches at once.</exception>
    public void CheckExpiry(FetchedBatches fetched, DateTimeOffset now)
    {
        if (Expiry is not { } expiry) return;
        foreach (var (header, _) in fetched.Batches) expiry.Check(header.BaseOffset, header.MaxTimestamp, now.ToUnixTimeMilliseconds());
    }

    public void Stop(string reason)
    {
        if (!IsStopped) report.Fail($"The topic {name} is not copied any further.\n{reason}", name);
        IsStopped = true;
    }
}
