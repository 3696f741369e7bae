using Sluice.Server.Replicas.Partitions;
using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

public sealed partial class ReplicaMoveTests
{
    /// <summary>The metadata still says that the replica is in the first directory, which fails.</summary>
    [Fact]
    public void An_empty_replica_that_waited_for_its_old_directory_has_lost_no_record()
    {
        _client.CreateTopic("empty");
        string origin = Find().Directory!.Path, target = origin == "/b" ? "/c" : "/b";
        _node.RunUntil(() => _node.Node!.View.Image.Topics.Partition("empty", 0)!.DirectoryOf(1) == Find().Directory!.Id);
        _node.Scheduler.Held = static lane => lane == "metadata";
        Move(target, "empty");
        _node.RunUntil(() => Find().Directory!.Path == target);
        _node.Kill();
        _failing = origin;
        Restart();
        Assert.Equal(PartitionRole.Offline, Find().Role);
        _node.RunFor(120_000); // the checkpoints are written
        _node.Kill();

        _failing = null;
        Restart();

        Assert.False(Find().Log!.NeedsRepair);
        Assert.Equal(0, _client.Produce("empty", 0, Batches.Of("first")).BaseOffset);

        Partition Find() => _node.Node!.View.Topics.Find("empty")![0]!;
    }
}
