namespace Sluice.Stepped;

/// <summary>How a call of a <see cref="MemoryStore"/> ends. With any fault but <see cref="Damaged"/>, it throws.</summary>
internal enum StoreFault
{
    None,

    /// <summary>It has no effect.</summary>
    Refused,

    /// <summary>A write leaves half of the object.</summary>
    Torn,

    /// <summary>It has its effect.</summary>
    Unconfirmed,

    /// <summary>It has its effect later.</summary>
    Late,

    /// <summary>A write succeeds, but one bit of the object is wrong. Other calls just succeed.</summary>
    Damaged,
}
