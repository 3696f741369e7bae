namespace Sluice.WebConsole.Messages;

/// <summary>A record, or a part of it, as the browser gets it.</summary>
internal sealed record Message(int Partition, long Offset, long Time)
{
    public Field? Key { get; init; }

    public Field? Value { get; init; }

    /// <summary>The first of the <see cref="HeaderCount"/> headers.</summary>
    public IReadOnlyList<MessageHeader> Headers { get; init; } = [];

    public int HeaderCount { get; init; }

    /// <summary>The key as JSON, if this is a record of an internal topic that could be decoded.</summary>
    public Field? DecodedKey { get; init; }

    public Field? DecodedValue { get; init; }

    /// <summary>If it is not null, this stands for a whole batch, and says why that can't be shown.</summary>
    public string? Problem { get; init; }
}
