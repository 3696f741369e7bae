namespace Sluice.Streams.Watermarks;

/// <summary>How far all writers of a topic are. A time of -1 says nothing.</summary>
/// <param name="Release">No older record follows, so those up to this time can have their turn.</param>
/// <param name="Close">Windows close and timers fire as if a record of this time had arrived.</param>
/// <param name="Poll">All that the application's inputs had when this poll began has arrived.</param>
/// <param name="ClockMs">When that was.</param>
internal readonly record struct Watermark(long Release, long Close, long Poll, long ClockMs)
{
    public static Watermark None { get; } = new(-1, -1, -1, -1);

    public Watermark Max(Watermark other) => new(
        Math.Max(Release, other.Release), Math.Max(Close, other.Close), Math.Max(Poll, other.Poll), Math.Max(ClockMs, other.ClockMs));

    public Watermark Min(Watermark other) => new(
        Math.Min(Release, other.Release), Math.Min(Close, other.Close), Math.Min(Poll, other.Poll), Math.Min(ClockMs, other.ClockMs));
}
