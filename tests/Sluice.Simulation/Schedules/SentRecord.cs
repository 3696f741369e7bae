using Sluice.Protocol.Records;

namespace Sluice.Simulation.Schedules;

/// <summary>A record or a cancellation that a producer has sent once to the schedule topic, and what has become of it.</summary>
internal sealed class SentRecord
{
    /// <summary>The user's header that has the <see cref="Number"/>.</summary>
    public const string NumberHeader = "number";

    public required int Number { get; init; }

    public required int Partition { get; init; }

    public required long SentMs { get; init; }

    /// <summary>The pause in which the record was sent, or null.</summary>
    public required Pause? Pause { get; init; }

    public string? Key { get; set; }

    public byte[]? Value { get; set; }

    public List<RecordHeader> UserHeaders { get; } = [];

    /// <summary>The id that the record has or cancels.</summary>
    public string? Id { get; set; }

    public bool IsCancellation { get; set; }

    /// <summary>The record that is cancelled by its offset, or null.</summary>
    public SentRecord? CancelledByOffset { get; set; }

    /// <summary>The value of the header <c>sluice-deliver-at</c>, or null if the topic's delay applies.</summary>
    public long? DeliverAtMs { get; set; }

    /// <summary>True if the producer was told that the record is stored, and that its transaction is committed.</summary>
    public bool IsAcknowledged { get; set; }

    /// <summary>The offset in the schedule topic, once the record is below the high watermark.</summary>
    public long? Offset { get; set; }

    public long DueMs { get; set; }

    /// <summary>Null while the record's transaction is open.</summary>
    public bool? IsCommitted { get; set; }

    /// <summary>When the record was first seen below the last stable offset.</summary>
    public long? StableMs { get; set; }

    /// <summary>The first stable record that has cancelled or replaced this one.</summary>
    public SentRecord? RevokedBy { get; set; }

    /// <summary>When the record was first seen in the log of a leader of the target.</summary>
    public long? AppendedMs { get; set; }

    /// <summary>The offset in the target.</summary>
    public long? DeliveredOffset { get; set; }

    public override string ToString() =>
        $"#{Number} (partition {Partition}, offset {Offset}, id {Key}/{Id}, sent {SentMs}, due {DueMs}, stable {StableMs})";
}
