namespace Sluice.Cli.Mirroring;

/// <summary>Recognizes a batch of the source again. If it has changed, the log is not the one that was copied.</summary>
/// <param name="LastOffset">Compaction doesn't change it.</param>
/// <param name="Epoch">The leader epoch, which compaction doesn't change either.</param>
/// <param name="Shape">It changes whenever compaction changes the checksum.</param>
/// <param name="Crc">The checksum.</param>
internal readonly record struct BatchMark(long LastOffset, int Epoch, long Shape, uint Crc)
{
    /// <summary>Returns true if a fetch at <see cref="LastOffset"/> may begin with <paramref name="found"/>.</summary>
    public bool Allows(BatchMark found, long foundBaseOffset, bool isCompacted) => found == this
        || (isCompacted && (foundBaseOffset > LastOffset
            || (found.LastOffset == LastOffset && found.Epoch == Epoch && found.Shape != Shape)));
}
