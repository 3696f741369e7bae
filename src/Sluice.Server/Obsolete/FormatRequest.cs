using Sluice.Metadata.Records;
using Successor = Sluice.Server.Hosting.Formatting.FormatRequest;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.FormatRequest.")]
public sealed record FormatRequest
{
    public required string ClusterId { get; init; }

    public string? Release { get; init; }

    public IReadOnlyList<string> Features { get; init; } = [];

    public IReadOnlyList<string> ScramUsers { get; init; } = [];

    public bool Standalone { get; init; }

    public bool NoInitialControllers { get; init; }

    public string? InitialControllers { get; init; }

    public bool IgnoreFormatted { get; init; }

    public IReadOnlyList<MetadataRecord> RestoredMetadata { get; init; } = [];

    public Action? RestoreLogs { get; init; }

    internal Successor ToSuccessor() => new()
    {
        ClusterId = ClusterId,
        Release = Release,
        Features = Features,
        ScramUsers = ScramUsers,
        Standalone = Standalone,
        NoInitialControllers = NoInitialControllers,
        InitialControllers = InitialControllers,
        IgnoreFormatted = IgnoreFormatted,
        RestoredMetadata = RestoredMetadata,
        RestoreLogs = RestoreLogs,
    };
}
