namespace Sluice.TestKit;

/// <summary>What a <see cref="FaultyStoreProxy"/> does to a request.</summary>
public enum StoreFault
{
    None,

    /// <summary>It gets 503 SlowDown, and doesn't reach the store.</summary>
    SlowDown,

    /// <summary>Its connection is reset, and it doesn't reach the store.</summary>
    Outage,

    /// <summary>The store does what it is asked, and the connection is reset instead of a response.</summary>
    LostResponse,

    /// <summary>The connection is reset after half of the response's body.</summary>
    BrokenBody,

    /// <summary>Nothing comes after half of the response's body, until the client gives up.</summary>
    StalledBody,

    /// <summary>Nothing comes at all, and it doesn't reach the store.</summary>
    Stall,
}
