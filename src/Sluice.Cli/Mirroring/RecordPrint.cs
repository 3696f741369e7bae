namespace Sluice.Cli.Mirroring;

/// <summary>What is needed to recognize a record on the other cluster. An append time is left out, since a copy may have its own.</summary>
internal readonly record struct RecordPrint(long Offset, ulong Hash, long? CreatedMs, long ProducerId, int Sequence)
{
    public bool IsLike(RecordPrint other) => Hash == other.Hash && (CreatedMs ?? other.CreatedMs) == (other.CreatedMs ?? CreatedMs);
}
