using Sluice.Coordination.Shards;
using Sluice.Protocol;

namespace Sluice.Simulation.Transactions;

/// <summary>One transaction, as its producer knows it.</summary>
internal sealed class Attempt(string name)
{
    public string Name => name;

    /// <summary>The records that were sent. Each value is unique.</summary>
    public List<(TopicPartition Partition, string Value)> Writes { get; } = [];

    /// <summary>The producer that has asked for a commit, or null if none has.</summary>
    public ProducerIdentity? Committer { get; set; }

    /// <summary>The result that was acknowledged, or null.</summary>
    public bool? IsCommitted { get; set; }

    /// <summary>True if the offset of the group was stable although the transaction had sent one. So it must have been aborted.</summary>
    public bool HasLostOffset { get; set; }
}
