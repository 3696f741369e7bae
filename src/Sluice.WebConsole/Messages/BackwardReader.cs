namespace Sluice.WebConsole.Messages;

/// <summary>
/// Reads a range of a partition from its end. Logs can only be fetched forwards, and offsets say nothing about sizes. So it guesses how far
/// to step back, and uses a response only if that reaches the part that was read before.
/// </summary>
internal sealed class BackwardReader(TopicLogs logs, BatchSearch search, OffsetRange range)
{
    private const int MaxFetchBytes = 1 << 20;

    private readonly Queue<Message> _found = [];
    private OffsetRange _unread = range;
    private long _step; // in offsets
    private int _wanted; // by the last read
    private int _fetchBytes = 64 << 10;

    /// <summary>What has not been taken yet, whether it was read or not.</summary>
    public OffsetRange Rest => _found.TryPeek(out Message? next) ? _unread with { End = next.Offset + 1, Time = next.Time } : _unread;

    /// <summary>The number of offsets that were deleted before they were read.</summary>
    public long Deleted { get; private set; }

    public bool HasRead => _wanted > 0;

    /// <summary>True if <see cref="ReadAsync"/> has failed because the broker does not deliver the next records.</summary>
    public bool IsUnreadable { get; private set; }

    public Message? Take() => _found.TryDequeue(out Message? next) ? next : null;

    /// <summary>Reads at least one offset, and finds at most so many messages. Call it only when there is nothing to take.</summary>
    public async Task ReadAsync(int wanted)
    {
        if (wanted > _wanted) _step = Math.Max(_step, wanted);
        _wanted = wanted;
        while (_unread.Count > 0)
        {
            _step = Math.Min(_step, _unread.Count);
            long from = _unread.End - _step;
            using StoredBatches? part = await FetchAsync(from);
            if (part is null) continue;
            search.Budget.Bytes += part.SizeBytes;
            if (part.NextOffset >= _unread.End)
            {
                Search(part, from, wanted);
                return;
            }
            if (part.NextOffset <= from) throw Shortened();
            _step = Math.Clamp((part.NextOffset - from) / 4 * 3, 1, _unread.End - part.NextOffset);
        }
    }

    private void Search(StoredBatches part, long from, int wanted)
    {
        long usedBytes = 0;
        for (int i = part.Batches.Count - 1; i >= 0; i--)
        {
            long end = _unread.End;
            _unread = search.Search(part.Batches[i].Span, _unread, wanted - _found.Count, _found);
            if (_unread.End == end) continue;
            usedBytes += part.Batches[i].Length;
            if (_found.Count == wanted || search.Budget.IsSpent) return;
        }
        _unread = _unread with { End = Math.Min(_unread.End, from) };

        // The next step is meant to fill three quarters of a larger response.
        _fetchBytes = (int)Math.Clamp(8 * usedBytes, _fetchBytes, MaxFetchBytes);
        _step = Math.Max(1, (long)(_step * Math.Min(8, 0.75 * _fetchBytes / (usedBytes + 1))));
    }

    /// <summary>Returns null if another step must be tried: the offset was deleted, or only the later ones can be read.</summary>
    private async Task<StoredBatches?> FetchAsync(long from)
    {
        try
        {
            StoredBatches part = await logs.ReadAsync(_unread.Partition, from, _fetchBytes);
            OnLogStart(part.LogStartOffset);
            return part;
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.OffsetOutOfRange)
        {
            long start = (await logs.FindAsync([_unread.Partition], OffsetSpec.Earliest))[_unread.Partition].Offset;
            if (start <= from) throw Shortened();
            OnLogStart(start);
            return null;
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.KafkaStorageError)
        {
            // Tiered storage that fails must not hide the newer records on the broker's own disk.
            long local = await logs.FindLocalStartAsync(_unread.Partition);
            if (local > from && local < _unread.End)
            {
                logs.Notes.Add($"Partition {_unread.Partition} could not be read before the offset {local}. {failure.Error.Reason}");
                _step = _unread.End - local;
                return null;
            }
            IsUnreadable = true;
            throw new ProblemException(
                503, $"Partition {_unread.Partition} could not be read before the offset {_unread.End}. {failure.Error.Reason}");
        }
    }

    private void OnLogStart(long offset)
    {
        long deleted = Math.Clamp(offset - _unread.Start, 0, _unread.Count);
        Deleted += deleted;
        _unread = _unread with { Start = _unread.Start + deleted };
    }

    private ProblemException Shortened() =>
        new(503, $"Partition {_unread.Partition} now ends before the offset {_unread.End}. Its leader may have changed. Load it anew.");
}
