namespace Sluice.Cli.Commands.Lookups;

/// <summary>Where a <see cref="Position"/> is in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Start">The offset of its first record.</param>
/// <param name="End">The offset that its next record will get.</param>
/// <param name="Offset">The position, from <paramref name="Start"/> to <paramref name="End"/>.</param>
internal sealed record FoundPosition(TopicPartition Partition, long Start, long End, long Offset);
