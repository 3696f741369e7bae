using Sluice.Streams.Tasks;

namespace Sluice.Streams.Watermarks;

/// <summary>Says which records after a committed offset have had their turn, because they are older than one that waits.</summary>
/// <param name="Time">The time whose records have their turn, in the order of their offsets. Older ones that come now join them.</param>
/// <param name="Offset">The last of these that is done.</param>
/// <param name="End">How far the partition was read when that time began. All older records before this offset are done.</param>
internal readonly record struct SortCursor(long Time, long Offset, long End)
{
    private const string TimeMark = "/sorted/time", OffsetMark = "/sorted/offset", EndMark = "/sorted/end";

    public static SortCursor None { get; } = new(-1, -1, -1);

    /// <summary>No record from this offset on is done.</summary>
    public long Reach => Math.Max(Offset + 1, End);

    public static SortCursor Read(string? metadata) =>
        new(TaskMarks.Find(metadata, TimeMark), TaskMarks.Find(metadata, OffsetMark), TaskMarks.Find(metadata, EndMark));

    public bool Covers(long time, long offset) => (time <= Time && offset <= Offset) || (time < Time && offset < End);

    public void Write(TaskMarks marks)
    {
        marks.Set(TimeMark, Time);
        marks.Set(OffsetMark, Offset);
        marks.Set(EndMark, End);
    }
}
