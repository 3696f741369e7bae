using Sluice.Storage.Checkpoints;

namespace Sluice.Storage.Remote;

/// <summary>A complete upload, and its cached parts. Any lane may use it.</summary>
internal sealed class RemoteSegment(SegmentName name)
{
    private volatile SegmentTrailer? _trailer;
    private volatile EpochEntry[]? _epochs;

    public SegmentName Name => name;

    /// <summary>The trailer while it is in the <see cref="RemoteCache"/>.</summary>
    public SegmentTrailer? Trailer { get => _trailer; set => _trailer = value; }

    /// <summary>The epochs of the trailer. They are kept only if the name doesn't show whether the segment belongs to the log.</summary>
    public EpochEntry[]? Epochs { get => _epochs; set => _epochs = value; }
}
