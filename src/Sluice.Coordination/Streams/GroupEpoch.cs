namespace Sluice.Coordination.Streams;

/// <summary>The epoch of a streams group, and what it stands for. When any of that changes, the tasks are assigned again.</summary>
/// <param name="Number">The group epoch.</param>
/// <param name="MetadataHash">The hash of the topology's topics.</param>
/// <param name="ValidatedTopologyEpoch">The epoch of the topology if all its topics are right, or else −1.</param>
/// <param name="StandbyReplicas">The number of standbys that a task with state should have.</param>
internal readonly record struct GroupEpoch(int Number, long MetadataHash, int ValidatedTopologyEpoch, int StandbyReplicas);
