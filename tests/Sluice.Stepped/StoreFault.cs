namespace Sluice.Stepped;

/// <summary>How a call of a <see cref="MemoryStore"/> ends. With any fault it throws.</summary>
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
}
