using Sluice.Hosting.Listeners;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Runtime;

/// <summary>Brings the records of a partition to its task, and pauses the partition while too many of them wait.</summary>
internal sealed class InputFeed
{
    private const int MaxRecords = 4096;
    private const int MaxBytes = 512 << 10;

    private readonly RawConsumer _consumer;
    private long _recordBytes; // the average of those that wait
    private bool _isPaused;

    public InputFeed(RawConsumer consumer, TaskInput input, TopicPartitionOffset start, bool isInternal)
    {
        (_consumer, Input, Id, IsInternal) = (consumer, input, start.TopicPartition, isInternal);
        Committed = start.Offset.Value;
        input.Resume(Committed, start.Metadata);
        input.HasLag = true;
        consumer.Seek(start);
        consumer.Resume(Id);
    }

    public TopicPartition Id { get; }

    public TaskInput Input { get; }

    /// <summary>True for a repartition topic.</summary>
    public bool IsInternal { get; }

    public long Committed { get; set; }

    /// <summary>The offsets that are not processed yet, or null before the first fetch.</summary>
    public long? Lag { get; private set; }

    /// <summary>The partition is known to have all offsets before this one.</summary>
    public long End { get; private set; }

    public void Add(ReadOnlySpan<RawResult> records)
    {
        long bytes = _recordBytes * Input.Count;
        foreach (ref readonly RawResult record in records)
        {
            // As in a listener, a dead letter that is replayed has the time of its event again.
            long timestamp = (IsInternal ? null : FailureHeaders.FindOriginalTime(record.Headers)) ?? record.Timestamp.UnixMilliseconds;
            Input.Add(new InputRecord(record.Offset.Value, timestamp, record.Key, record.Value, record.Headers));
            bytes += record.SerializedSize;
        }
        _recordBytes = bytes / Input.Count;
    }

    /// <summary>Tells the task whether more records are known to come.</summary>
    public void Refresh()
    {
        PartitionProgress progress = _consumer.GetProgress(Id)!.Value;
        Input.HasLag = !progress.IsAtEnd;
        End = Math.Max(progress.End.Value, progress.Position.Value);

        // Markers and aborted records count as done. Otherwise, the lag of the group would never reach zero.
        if (Input.Count == 0) Input.NextOffset = Math.Max(Input.NextOffset, progress.Position.Value);
        Lag = progress.End.IsSpecial ? null : Math.Max(0, progress.End.Value - Input.NextOffset);
    }

    /// <summary>Returns the time of the first record, or null if there is none or if it can't be read.</summary>
    public long? FindNextTime()
    {
        if (Input.Count == 0) return null;
        try
        {
            if (Input.HeadTime < 0) Input.ReadHead();
            return Input.HeadTime;
        }
#pragma warning disable CA1031 // The task reads the record again, and reports the failure.
        catch (Exception)
#pragma warning restore CA1031
        {
            return null;
        }
    }

    public void Throttle()
    {
        bool isFull = _isPaused ? Input.Count > 0 : Input.Count >= MaxRecords || Input.Count * _recordBytes >= MaxBytes;
        if (isFull == _isPaused) return;
        _isPaused = isFull;
        if (isFull) _consumer.Pause(Id);
        else _consumer.Resume(Id);
    }
}
