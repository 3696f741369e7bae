using System.Text.Json.Serialization;

namespace Sluice.Cli.Mirroring;

/// <summary>A position in the source, and the same position in the target.</summary>
/// <param name="Source">All committed records before it were copied.</param>
/// <param name="Target">Their copies are before it, and no copy of a later record is.</param>
/// <param name="IsParallel">Whether all records since the anchor before have the same shift as that anchor and this one.</param>
internal readonly record struct Anchor(long Source, long Target, bool IsParallel = false)
{
    /// <summary>Whether the target has records of others since the anchor before, which the copy has passed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TargetHasMore { get; init; }

    /// <summary>The same for the source. These records were passed while it was the target.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SourceHasMore { get; init; }

    public long Shift => Target - Source;

    /// <summary>No log gets further, and sums of a few such offsets can't overflow. Check each that a note or a broker tells.</summary>
    public static bool IsPossible(long offset) => offset is >= 0 and < 1L << 60;

    public bool CanFollow(Anchor before) => Source >= before.Source && Target >= before.Target && (!IsParallel || Shift == before.Shift);

    public Anchor Reverse() => new(Target, Source, IsParallel) { TargetHasMore = SourceHasMore, SourceHasMore = TargetHasMore };

    /// <summary>Returns this anchor for a map from which the one before it is dropped.</summary>
    public Anchor Absorb(Anchor before) => new(Source, Target)
    {
        TargetHasMore = TargetHasMore || before.TargetHasMore,
        SourceHasMore = SourceHasMore || before.SourceHasMore,
    };
}
