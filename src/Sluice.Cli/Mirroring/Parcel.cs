namespace Sluice.Cli.Mirroring;

/// <summary>What one request writes to a partition.</summary>
/// <param name="Bytes">The batches. There are none if only the source moves on, as it does at a marker.</param>
/// <param name="Records">How many records they have.</param>
/// <param name="SourceEnd">The position in the source afterwards.</param>
/// <param name="TargetOffsets">How many offsets they take on the target.</param>
internal sealed record Parcel(byte[] Bytes, long Records, long SourceEnd, long TargetOffsets);
