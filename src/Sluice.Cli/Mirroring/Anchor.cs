namespace Sluice.Cli.Mirroring;

/// <summary>A position in the source, and the same position in the target.</summary>
/// <param name="Source">All committed records before it were copied.</param>
/// <param name="Target">Their copies are before it, and no copy of a later record is.</param>
/// <param name="IsParallel">Whether all records since the anchor before have the same shift as that anchor and this one.</param>
internal readonly record struct Anchor(long Source, long Target, bool IsParallel = false)
{
    public long Shift => Target - Source;
}
