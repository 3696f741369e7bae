using System.Diagnostics;

namespace Sluice.Cli.Mirroring;

/// <summary>A partition that is being mirrored. One task at a time changes it.</summary>
internal sealed class MirroredLog(TopicPartition partition, MirroredTopic topic, MirrorReport report)
{
    /// <summary>Without topic ids and leader epochs, a log that nobody watches for longer could be replaced unnoticed.</summary>
    private static readonly TimeSpan MaxUnwatched = TimeSpan.FromSeconds(30);

    private long? _seenAt;

    public TopicPartition Partition => partition;

    public MirroredTopic Topic => topic;

    public string NoteName => $"log/{partition.Topic}/{partition.Partition}";

    public CopyState? State { get; set; }

    /// <summary>The state that this run has last written to the notes.</summary>
    public CopyState? SavedState { get; set; }

    /// <summary>True while <see cref="State"/> is known to fit both logs. After any surprise, they must be compared again.</summary>
    public bool IsInStep =>
        !IsStopped && _seenAt is { } at && (State!.SourceId is not null || Stopwatch.GetElapsedTime(at) < MaxUnwatched);

    public bool IsStopped => topic.IsStopped;

    /// <summary>The source's leader epoch when the logs were compared.</summary>
    public int LeaderEpoch { get; set; }

    public long SourceStart { get; set; }

    public long SourceEnd { get; set; }

    public long TargetStart { get; set; }

    public bool IsStartRefused { get; set; }

    /// <summary>True while the log start of the target must still be moved to <see cref="CopyState.Start"/>.</summary>
    public bool NeedsStart => !IsStartRefused && TargetStart < State?.Start;

    /// <summary>The end of the source when this run first saw it.</summary>
    public long? Goal { get; set; }

    public long CopiedRecords { get; private set; }

    /// <summary>When a fetch has last brought something.</summary>
    public long ServedAt { get; set; }

    public long FetchOffset => Math.Max(SourceStart, State?.Map.Last.Source ?? 0);

    public long Lag => Math.Max(0, SourceEnd - FetchOffset);

    public bool HasReachedGoal => IsInStep && State!.Map.Last.Source >= Goal;

    public void Trust() => _seenAt = Stopwatch.GetTimestamp();

    public void Doubt() => _seenAt = null;

    public void OnWritten(Parcel parcel)
    {
        Anchor last = State!.Map.Last;
        long target = parcel.TargetOffsets + last.Target;
        State = State with { Map = State.Map.Add(new Anchor(parcel.SourceEnd, target, IsParallel: true)) };
        CopiedRecords += parcel.Records;
    }

    /// <summary>Returns false if the failure is not one of this partition alone.</summary>
    public bool TryHandle(Exception failure)
    {
        Doubt();
        if (failure is CommandFailedException) topic.Stop($"Partition {partition.Partition}: {failure.Message}");
        else if (MirrorReport.IsPassing(failure)) report.OnObstacle(failure.Message);
        else return false;
        return true;
    }
}
