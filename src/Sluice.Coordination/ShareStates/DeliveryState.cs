namespace Sluice.Coordination.ShareStates;

/// <summary>The state of a record in a share partition. The numbers are those of the protocol.</summary>
public enum DeliveryState
{
    Available = 0,

    /// <summary>A member holds the record. This state is never stored.</summary>
    Acquired = 1,
    Acknowledged = 2,

    /// <summary>Apache Kafka reserves this state for dead-letter queues.</summary>
    Archiving = 3,
    Archived = 4,
}
