using Sluice.Server.Replicas.Partitions;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>An empty folder is left over from a crash, or is the mount point of a volume that has the only copy of the records.</summary>
public sealed class EmptyFolderTests
{
    [Fact]
    public void An_empty_folder_is_deleted_at_the_start_unless_its_replica_had_records()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("log.dirs", "/data")));
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", 0, Batches.Of("first")).ErrorCode);
        node.Stop();
        node.Disk.DeleteDirectory("/data/t-0");
        string[] folders = ["/data/t-0", "/data/t-1", "/data/unknown-0"];
        foreach (string folder in folders) node.Disk.CreateDirectory(folder);

        node.Start();

        Assert.Equal(["/data/t-0"], folders.Where(folder => node.Disk.DirectoryExists(folder)));
        Assert.Equal(PartitionRole.Offline, node.Node!.View.Topics.Find("t")![0]!.Role);
    }
}
