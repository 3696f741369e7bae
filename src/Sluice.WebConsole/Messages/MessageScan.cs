namespace Sluice.WebConsole.Messages;

/// <summary>
/// Merges partitions, the newest message first. Each partition is read strictly by its offsets, and times only decide whose turn it is. So
/// one range for each partition says exactly what is left, however disorderly the times are.
/// </summary>
internal sealed class MessageScan(TopicLogs logs, BatchSearch search)
{
    /// <summary>
    /// True to return all that was found when the budget is spent, although partitions that were not read may have newer messages.
    /// </summary>
    public bool SkipsUnread { get; init; }

    public async Task<MessagePage> RunAsync(OffsetRange[] ranges, int limit)
    {
        BackwardReader[] readers = [.. ranges.Where(static one => one.Count > 0).Select(one => new BackwardReader(logs, search, one))];
        var turns = new PriorityQueue<BackwardReader, (long, int)>(readers.Select(static one => (one, Rank(one))));
        List<Message> messages = [];
        bool hasRead = false;

        // Of many partitions, most add little to a page. Copying a whole page of each would spend the budget before the first message.
        int share = SkipsUnread ? limit : Math.Min(limit, 2 + (3 * limit / Math.Max(1, readers.Length)));
        while (messages.Count < limit && turns.TryDequeue(out BackwardReader? reader, out _))
        {
            if (reader.Take() is { } message) messages.Add(message);
            else if (!hasRead || !search.Budget.IsSpent) await reader.ReadAsync(reader.HasRead ? limit - messages.Count : share);
            else if (SkipsUnread) continue;
            else break;
            hasRead = true;
            if (reader.Rest.Count > 0) turns.Enqueue(reader, Rank(reader));
        }

        OffsetRange[] rest = [.. readers.Select(static one => one.Rest).Where(static one => one.Count > 0)];
        long remaining = rest.Sum(static one => one.Count);
        long deleted = readers.Sum(static one => one.Deleted);
        long scanned = ranges.Sum(static one => one.Count) - remaining - deleted;
        string? cursor = remaining > 0 ? Cursor.Write(logs.Id, rest) : null;
        return new MessagePage(messages, cursor, scanned, remaining, deleted, search.Budget.Bytes) { Notes = logs.Notes };
    }

    /// <summary>The complement reverses the order and, unlike the negation, can't overflow.</summary>
    private static (long, int) Rank(BackwardReader reader) => (~reader.Rest.Time, reader.Rest.Partition);
}
