namespace Sluice.WebConsole.Watching;

/// <summary>What the leader of a partition has. What could not be read is null.</summary>
internal record struct PartitionContents(long? Start, long? End, long? SizeBytes);
