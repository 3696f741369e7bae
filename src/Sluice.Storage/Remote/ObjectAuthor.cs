namespace Sluice.Storage.Remote;

/// <summary>What a leader knew when it wrote an object. Nobody who knows less may delete the object.</summary>
/// <param name="LeaderEpoch">The epoch in which it led the partition.</param>
/// <param name="MetadataOffset">An offset of the metadata log at which the topic existed.</param>
public readonly record struct ObjectAuthor(int LeaderEpoch, long MetadataOffset);
