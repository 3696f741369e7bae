namespace Sluice.WebConsole.Messages;

/// <summary>Reads a range of a partition from its start.</summary>
internal sealed class ForwardReader(TopicLogs logs, BatchSearch search, OffsetRange range) : RangeReader(logs, range)
{
    private int _fetchBytes = FirstFetchBytes;

    public override OffsetRange Rest => Found.TryPeek(out Message? next) ? Unread with { Start = next.Offset, Time = next.Time } : Unread;

    public override long Rank => Rest.Time;

    public override async Task ReadAsync(int wanted)
    {
        while (Unread.Count > 0)
        {
            long from = Unread.Start;
            using StoredBatches? part = await FetchAsync(from, _fetchBytes);
            if (part is null) continue;
            search.Budget.Bytes += part.SizeBytes;
            if (part.NextOffset <= from) throw Shortened();
            await SearchAsync(part, wanted);
            return;
        }
    }

    protected override void OnNotDelivered(long from, long localStart, string reason)
    {
        IsUnreadable = true;
        string way = localStart > from && localStart < Unread.End ? $" The broker's own disk has the offsets from {localStart} on." : "";
        throw new ProblemException(503, $"Partition {Unread.Partition} could not be read from the offset {from} on. {reason}{way}");
    }

    private async Task SearchAsync(StoredBatches part, int wanted)
    {
        foreach (ReadOnlyMemory<byte> batch in part.Batches)
        {
            long start = Unread.Start;
            Unread = await search.SearchAsync(batch, Unread, wanted - Found.Count, Found, forwards: true);
            if (Unread.Start > start && (Found.Count == wanted || search.Budget.IsSpent)) return;
        }
        Unread = Unread with { Start = Math.Clamp(part.NextOffset, Unread.Start, Unread.End) };
        _fetchBytes = Math.Min(4 * _fetchBytes, MaxFetchBytes);
    }
}
