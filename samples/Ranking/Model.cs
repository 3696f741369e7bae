namespace Ranking;

/// <summary>A completed order. The key of the record is the order's id, and the last record with an id counts.</summary>
internal sealed record Order(string Product, int Quantity, DateTimeOffset CompletedAt)
{
    public const string Topic = "completed-orders";

    /// <summary>Returns why the order can't be accepted, or null if it can.</summary>
    public string? FindProblem(DateTimeOffset now) =>
        Product is not { Length: > 0 and <= 64 } ? "The product must have 1 to 64 characters."
        : Quantity < 1 ? "The quantity must be at least 1."
        : CompletedAt == default || CompletedAt > now.AddSeconds(5) ? "completedAt must be a time that is not in the future."
        : null;
}

internal sealed record Rank(string Product, long Score);

/// <summary>The ranking, and what it was computed from.</summary>
/// <param name="Top">The best products. Of two with the same score, the first by name is ahead.</param>
/// <param name="Window">The number of the current window, counted from 1970.</param>
/// <param name="Offsets">The next offset of each partition from which an order was read.</param>
/// <param name="Reads">Where the application began to read each of these partitions, and how many records it got.</param>
/// <param name="Counts">What has become of the records that all instances have read.</param>
/// <param name="Partitions">The partitions that this instance processes.</param>
internal sealed record Standing(
    Rank[] Top, long Window, Dictionary<int, long> Offsets, Dictionary<int, Read> Reads, Counts Counts, IReadOnlyList<int> Partitions);

internal readonly record struct Read(long First, long Count);

internal readonly record struct Counts(long Read, long Repeated, long Late, long TooOld)
{
    public Counts Add(Counts more) => new(Read + more.Read, Repeated + more.Repeated, Late + more.Late, TooOld + more.TooOld);
}
