using Sluice.Backups;
using Sluice.Cli.Support.LogFiles;
using Sluice.Metadata.Records;
using Sluice.Metadata.Snapshots;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Quorum;
using Xunit;

namespace Sluice.CliTests.Backups;

/// <summary>Which files of a node's metadata directory a backup reads.</summary>
public sealed class MetadataFolderTests : IDisposable
{
    private readonly TemporaryDirectory _root = new();
    private readonly MetadataReplay _replay = new();

    public MetadataFolderTests() => Directory.CreateDirectory(PathOf(""));

    public void Dispose() => _root.Dispose();

    /// <summary>The snapshot at 0 is that of the format tool, and no state of the cluster.</summary>
    [Theory]
    [InlineData("0", "", 0), InlineData("0 5", "at5", 5), InlineData("5 12 9", "at12", 12)]
    public void Only_the_newest_snapshot_of_the_log_counts(string offsets, string topics, int end)
    {
        foreach (string offset in offsets.Split(' ')) WriteSnapshot(int.Parse(offset));

        new MetadataFolder(_root.Path).ReadInto(_replay, committed: 20);

        Assert.Equal((topics, end), (string.Join(' ', _replay.Image.Topics.ByName.Keys), (int)_replay.End));
    }

    [Fact]
    public void A_segment_is_not_opened_if_all_that_is_committed_has_been_read()
    {
        WriteSnapshot(5);
        using var locked = new FileStream(PathOf($"{5:D20}.log"), FileMode.Create, FileAccess.Write, FileShare.None);
        var folder = new MetadataFolder(_root.Path);

        folder.ReadInto(_replay, committed: 5);

        Assert.Equal(5, _replay.End);
        Assert.Contains(locked.Name, Assert.ThrowsAny<Exception>(() => folder.ReadInto(_replay, committed: 6)).Message);
    }

    private string PathOf(string file) => Path.Combine(_root.Path, "__cluster_metadata-0", file);

    private void WriteSnapshot(int offset)
    {
        var topic = new TopicRecord { Name = $"at{offset}", TopicId = new Uuid(7, 7) };
        IEnumerable<byte[]> batches = SnapshotFormat.Write(new SnapshotContent(0, null, [MetadataRecord.V0(topic)]), 0, 0);
        File.WriteAllBytes(PathOf(SnapshotName.Of(new(offset, 0))), [.. batches.SelectMany(static batch => batch)]);
    }
}
