using Sluice.Streams.Operators;

namespace Sluice.Streams.Tasks;

/// <summary>The records of one partition that wait for their turn.</summary>
internal sealed class TaskInput(string topic, ISource source, TaskMarks marks)
{
    private readonly Queue<InputRecord> _records = new();

    // The records that have left the queue for overlapping units, and are not complete.
    private readonly Queue<(long Offset, long Time)> _open = new();
    private long _openTime = -1;

    public string Topic => topic;

    /// <summary>The records that are not complete.</summary>
    public int Count => _records.Count + _open.Count;

    /// <summary>Those of them that no overlapping unit has taken. <see cref="Head"/> is the first of these.</summary>
    public int Waiting => _records.Count;

    /// <summary>The time of the first record that is not complete, or -1 if that is unknown.</summary>
    public long FirstTime => _open.TryPeek(out var first) ? first.Time : HeadTime;

    /// <summary>True while the partition has records that were not added yet. The task waits for them if this input is empty.</summary>
    public bool HasLag { get; set; }

    /// <summary>The offset to commit, or -1 if none is known. While the input is empty, it may be raised to pass markers.</summary>
    public long NextOffset { get; set; } = -1;

    /// <summary>The highest time of the records that had their turn.</summary>
    public long Time { get; private set; } = -1;

    /// <summary>The time of the first record, or -1 until <see cref="ReadHead"/> has deserialized it.</summary>
    public long HeadTime { get; private set; } = -1;

    public InputRecord Head => _records.Peek();

    public ISource Source => source;

    /// <summary>True if its records go before those of other inputs. Their times don't move the task's.</summary>
    public bool IsLoadedFirst { get; init; }

    /// <summary>The watermark that holds after the records that were added, or -1.</summary>
    public long NextWatermark { get; set; } = -1;

    /// <summary>The watermark that the steps were told, or -1.</summary>
    public long Watermark { get; private set; } = -1;

    /// <summary>Continues from a committed offset. Call it before the task runs.</summary>
    public void Resume(long offset, string? metadata)
    {
        NextOffset = offset;
        Time = marks.Read(metadata);
    }

    public void Add(in InputRecord record) => _records.Enqueue(record);

    /// <summary>Raises <see cref="Watermark"/>, but not past a record that waits.</summary>
    public long TakeWatermark() => Watermark = Math.Max(Watermark, Count == 0 ? NextWatermark : Math.Min(NextWatermark, FirstTime));

    public bool GoesBefore(TaskInput other) => IsLoadedFirst == other.IsLoadedFirst ? HeadTime < other.HeadTime : IsLoadedFirst;

    public void ReadHead() => HeadTime = source.Read(Head, Math.Max(Time, _openTime));

    /// <summary>Makes the next attempt deserialize the record again, because a step may have changed its objects.</summary>
    public void ForgetHead() => HeadTime = -1;

    public void OpenHead()
    {
        _open.Enqueue((_records.Dequeue().Offset, HeadTime));
        _openTime = Math.Max(_openTime, HeadTime);
        HeadTime = -1;
    }

    public void CompleteFirstOpen()
    {
        (long offset, long time) = _open.Dequeue();
        NextOffset = offset + 1;
        Time = Math.Max(Time, time);
    }

    public void RemoveHead()
    {
        NextOffset = _records.Dequeue().Offset + 1;
        Time = Math.Max(Time, HeadTime);
        HeadTime = -1;
    }
}
