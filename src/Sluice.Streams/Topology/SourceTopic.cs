namespace Sluice.Streams.Topologies;

/// <summary>A topic that a subtopology reads.</summary>
/// <param name="IsKeyed">Its keys reach a store or a join unchanged, so each must be in its right partition.</param>
internal sealed record SourceTopic(string Name, bool IsRepartition, bool IsKeyed);
