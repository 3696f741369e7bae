using Sluice.Streams.Operators;

namespace Sluice.Streams.Tasks;

/// <summary>The records of one partition that wait for their turn.</summary>
internal sealed class TaskInput(string topic, ISource source, TaskMarks marks)
{
    private readonly Queue<InputRecord> _records = new();

    public string Topic => topic;

    public int Count => _records.Count;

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
    public long TakeWatermark() => Watermark = Math.Max(Watermark, Count == 0 ? NextWatermark : Math.Min(NextWatermark, HeadTime));

    public bool GoesBefore(TaskInput other) => IsLoadedFirst == other.IsLoadedFirst ? HeadTime < other.HeadTime : IsLoadedFirst;

    public void ReadHead() => HeadTime = source.Read(Head, Time);

    /// <summary>Makes the next attempt deserialize the record again, because a step may have changed its objects.</summary>
    public void ForgetHead() => HeadTime = -1;

    public void RemoveHead()
    {
        NextOffset = _records.Dequeue().Offset + 1;
        Time = Math.Max(Time, HeadTime);
        HeadTime = -1;
    }
}
