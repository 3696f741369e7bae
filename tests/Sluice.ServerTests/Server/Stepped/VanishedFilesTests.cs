using Sluice.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Somebody deletes files while the node runs, such as a job that removes old files. That affects one partition at most.</summary>
public sealed class VanishedFilesTests
{
    private const string FirstSegment = "/data/t-0/00000000000000000000";

    private readonly SteppedNode _node = SteppedNode.Running();

    [Fact]
    public void A_topic_can_be_deleted_after_somebody_has_deleted_its_folder()
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t");
        client.CreateTopic("other");
        client.Produce("t", 0, Batches.Of("a"));
        _node.RunFor(100_000);
        _node.Disk.DeleteDirectory("/data/t-0");

        client.DeleteTopic("t");
        client.CreateTopic("t");
        _node.RunFor(100_000);

        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", 0, Batches.Of("new")).ErrorCode);
        Assert.Equal("new", Assert.Single(client.ReadAll("t")).Value);
        Assert.Empty(_node.Log.Errors);
    }

    [Theory]
    [InlineData(".index", true)]
    [InlineData(".index", false)]
    [InlineData(".timeindex", true)]
    [InlineData(".timeindex", false)]
    [Trait("Category", "Slow")]
    public void Old_records_stay_readable_without_the_indexes_that_speed_up_their_search(string suffix, bool isGone)
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t", 1, ("segment.bytes", "1048576"));
        string value = new('x', 100_000);
        for (int i = 0; i < 30; i++) client.Produce("t", 0, Batches.Of(value));
        _node.Stop();
        _node.Start(); // no index of an old segment is in memory now
        if (isGone) _node.Disk.DeleteFile(FirstSegment + suffix);
        else using (IDiskFile file = _node.Disk.Open(FirstSegment + suffix, DiskOpenMode.ReadWrite)) file.Truncate(file.Length / 2);

        _node.RunFor(700_000); // retention looks at the time of each segment

        client = _node.Connect();
        Assert.Equal(30, client.ReadAll("t").Count);
        Assert.Empty(_node.Log.Errors);
    }
}
