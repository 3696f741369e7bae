using Sluice.Base.Buffers;
using Sluice.Coordination.ShareStates;

namespace Sluice.Server.Shares;

/// <summary>What a response to a member of a share group says about one partition.</summary>
internal sealed class ShareResult(PartitionKey key)
{
    public PartitionKey Key => key;

    public ErrorCode FetchError { get; set; }

    public ErrorCode AcknowledgeError { get; private set; }

    public string? AcknowledgeMessage { get; private set; }

    /// <summary>The batches with a lease on their file, or null. They can also have records that the member has not acquired.</summary>
    public FileRegion? Records { get; set; }

    public IReadOnlyList<StateBatch> Acquired { get; set; } = [];

    /// <summary>Only the response to a fetch can have any.</summary>
    public MissedOffsets Missed { get; set; }

    public void OnAcknowledged(ErrorCode error, string? message = null) => (AcknowledgeError, AcknowledgeMessage) = (error, message);
}
