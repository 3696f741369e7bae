using Sluice.Consuming;
using Record = Sluice.ConsumeResult<byte[]?, byte[]?>;

namespace Sluice.Pipes.Sinks;

/// <summary>The partitions that the group has given to this process, with their positions. It keeps the consumer in step.</summary>
internal sealed class OwnedPartitions(PipeContext pipe, SinkTopic topic, Consumer<byte[]?, byte[]?> consumer, GroupCopy group)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, SinkPartition> _owned = [];

    public SinkTopic Topic => topic;

    /// <summary>The ends at the pipe's start, if it has asked for them. They give the lag until the consumer has fetched.</summary>
    public long[] FirstEnds { get; set; } = [];

    public Dictionary<int, SinkPartition>.ValueCollection All => _owned.Values;

    /// <summary>True if a commit would move a position.</summary>
    public bool HaveMoved => All.Any(static partition => partition.HasMoved);

    public SinkPartition this[int partition] => _owned[partition];

    /// <summary>Reads a partition from its stored position on. One without a position is newer than the pipe, so it begins at 0.</summary>
    public void Claim(int index, SinkPosition? stored)
    {
        if (!_owned.TryGetValue(index, out SinkPartition? partition)) _owned[index] = partition = new SinkPartition(topic[index]);

        // An epoch only means something in the topic that it comes from.
        int epoch = stored is { TopicId.IsZero: false } known ? known.LeaderEpoch : -1;
        (partition.Stored, partition.Next) = (stored?.Offset, new SinkPosition(stored?.Offset ?? 0, topic.Id, epoch));
        ReadOn(partition);
        Publish(partition);
    }

    public void Release(int index)
    {
        _owned.Remove(index);
        group.Remove(index);
        pipe.Report.Unblock(topic[index]);
    }

    public SinkPosition After(in Record record) => new(record.Offset.Value + 1, topic.Id, record.LeaderEpoch);

    /// <summary>Moves a partition back to its stored offset, while the records after it are still in hand.</summary>
    public void Rewind(SinkPartition partition)
    {
        if (partition.HasMoved) partition.Next = new SinkPosition(partition.Stored ?? 0, topic.Id, LeaderEpoch: -1);
    }

    /// <summary>
    /// Passes the offsets that have no record for a consumer, such as the markers of transactions. Otherwise their deletion would look
    /// like a loss. Call this only while the batch has all records that the consumer has returned.
    /// </summary>
    public void PassGaps()
    {
        foreach (SinkPartition partition in All)
        {
            long position = consumer.GetPosition(partition.Id).Value;
            if (partition.PausedAt is null && position > partition.Next.Offset)
                partition.Next = new(position, topic.Id, consumer.GetPositionEpoch(partition.Id));
        }
    }

    public PositionMove[] ListMoves() =>
    [
        .. from partition in All
           where partition.HasMoved
           orderby partition.Id.Partition
           select new PositionMove(partition.Id.Partition, partition.Stored, partition.Next),
    ];

    public void OnStored(PositionMove[] moves)
    {
        foreach (PositionMove move in moves)
        {
            SinkPartition partition = _owned[move.Partition];
            partition.Stored = move.To.Offset;
            Publish(partition);
        }
        pipe.Report.OnStep();
        ReportLag();
    }

    /// <summary>Stops reading a partition until the next try of this record.</summary>
    public void Block(in Record record, string reason)
    {
        SinkPartition partition = _owned[record.Partition];
        partition.Failures = partition.BlockedAt == record.Offset.Value ? partition.Failures + 1 : 0;
        (partition.BlockedAt, partition.PausedAt) = (record.Offset.Value, pipe.Time.GetTimestamp());

        // What lies before the record, such as dead letters, must not be handled again with each try.
        if (record.Offset.Value > partition.Next.Offset) partition.Next = new(record.Offset.Value, topic.Id, LeaderEpoch: -1);
        consumer.Pause(partition.Id);
        pipe.Report.Block(partition.Id, reason);
        Publish(partition);
    }

    /// <summary>Reads the blocked partitions again whose pause is over. The pauses double.</summary>
    public void RetryBlocked()
    {
        foreach (SinkPartition partition in All)
        {
            if (partition.PausedAt is not { } pausedAt) continue;
            double pauseSeconds = Math.Min(FirstPause.TotalSeconds * Math.Pow(2, partition.Failures), LongestPause.TotalSeconds);
            if (pipe.Time.GetElapsedTime(pausedAt).TotalSeconds >= pauseSeconds) ReadOn(partition);
        }
    }

    public void ReportLag()
    {
        long? lag = 0;
        foreach (SinkPartition partition in All)
        {
            Offset end = consumer.GetProgress(partition.Id)?.End ?? Offset.Unset;
            if (end.IsSpecial && partition.Id.Partition < FirstEnds.Length) end = FirstEnds[partition.Id.Partition];
            lag += end.IsSpecial ? null : Math.Max(0, end.Value - (partition.Stored ?? 0));
        }
        pipe.Report.SetLag(topic.Name, lag);
    }

    private void ReadOn(SinkPartition partition)
    {
        partition.PausedAt = null;
        consumer.Seek(partition.NextToRead);
        consumer.Resume(partition.Id);
    }

    private void Publish(SinkPartition partition)
    {
        if (partition.Stored > partition.BlockedAt)
        {
            partition.BlockedAt = null;
            pipe.Report.Unblock(partition.Id);
            pipe.Report.Say($"{partition.Id} is no longer blocked.");
        }
        group.Set(partition.Id, partition.Stored ?? 0, isBlocked: partition.BlockedAt is not null);
    }
}
