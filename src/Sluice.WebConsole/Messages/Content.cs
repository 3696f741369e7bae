using Sluice.Inspection.Schemas;

namespace Sluice.WebConsole.Messages;

/// <summary>The key and the value of a record as people read them: as JSON if they can be decoded, and otherwise as they are.</summary>
internal readonly ref struct Content
{
    public ReadOnlySpan<byte> Key { get; init; }

    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>True for a record of an internal topic that could be decoded.</summary>
    public bool IsInternal { get; init; }

    public DecodedField? KeyBySchema { get; init; }

    public DecodedField? ValueBySchema { get; init; }

    public bool IsKeyDecoded => IsInternal || KeyBySchema is { Problem: null };

    public bool IsValueDecoded => IsInternal || ValueBySchema is { Problem: null };
}
