using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Runtime;
using Sluice.Storage.Corruption;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Files of an earlier log do not affect later ones.</summary>
public sealed class LeftoverTests
{
    private const long CheckpointsWrittenMs = 100_000;

    [Fact]
    public void The_checkpoints_of_a_deleted_topic_do_not_apply_to_a_new_one_with_its_name()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        for (int i = 0; i < 10; i++) client.Produce("t", 0, Batches.Of($"old {i}"));
        Assert.Equal(ErrorCode.None, (ErrorCode)client.DeleteRecords("t", 0, 8).ErrorCode);
        node.RunFor(CheckpointsWrittenMs);
        client.DeleteTopic("t");
        client.CreateTopic("t");
        for (int i = 0; i < 3; i++) client.Produce("t", 0, Batches.Of($"new {i}"));

        node.Kill();
        node.Start();

        Assert.Equal([(0L, "new 0"), (1, "new 1"), (2, "new 2")], node.Connect().ReadAll("t"));
    }

    [Fact]
    public void A_topic_created_for_the_third_time_waits_until_the_first_folder_is_renamed()
    {
        SteppedOptions twoDisks = SteppedOptions.With(("log.dirs", "/data/a,/data/b"), ("metadata.log.dir", "/meta"));
        SteppedNode node = SteppedNode.Running(options: twoDisks);
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("old"));
        node.Scheduler.Held = static name => name.StartsWith("append-", StringComparison.Ordinal);
        client.DeleteTopic("t");
        client.CreateTopic("t");
        client.DeleteTopic("t");
        client.CreateTopic("t");
        node.RunFor(1_000);

        node.Scheduler.Held = null;
        node.RunFor(1_000);

        client.Produce("t", 0, Batches.Of("new"));
        Assert.Equal([(0L, "new")], client.ReadAll("t"));
        Assert.Empty(node.Log.Errors);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_topic_whose_folder_was_lost_can_be_deleted_and_created_again(bool deletesWhileLogsAreOpened)
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("old"));
        node.RunFor(CheckpointsWrittenMs);
        node.Stop();
        node.Disk.DeleteDirectory(Folder(node));
        if (deletesWhileLogsAreOpened)
        {
            node.Scheduler.Held = static name => name.StartsWith("recovery-", StringComparison.Ordinal);
            node.BeginStart();
            node.RunUntil(() => node.Node!.State == NodeState.Recovery);
            node.Connect(port: SteppedNode.ControllerPort).DeleteTopic("t");
            node.Scheduler.Held = null;
            node.RunUntil(() => node.IsRunning);
        }
        else
        {
            node.Start();
            node.Connect().DeleteTopic("t");
        }
        client = node.Connect();

        client.CreateTopic("t");

        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", 0, Batches.Of("new")).ErrorCode);
        node.RunFor(CheckpointsWrittenMs);
        node.Stop();
        node.Start();
        Assert.Equal([(0L, "new")], node.Connect().ReadAll("t"));
    }

    [Fact]
    public void Segments_that_recovery_dropped_are_deleted()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, ("segment.ms", "10"));
        for (int i = 0; i < 4; i++)
        {
            client.Produce("t", 0, Batches.Of(new RecordBatchSettings(), Batches.NowMs + (i * 1000), $"{i}"));
            node.RunFor(100);
        }

        node.Kill();
        node.Disk.DeleteFile($"{Folder(node)}/{InventoryFile.Name}"); // nothing shows that the segments were flushed
        node.Disk.FlipBit($"{Folder(node)}/{SegmentFiles.Name(0, SegmentFiles.Log)}", RecordBatchHeader.Size + 2, 1);
        node.Start();
        Assert.NotEmpty(Deleted(node));

        node.Skip(500_000);

        Assert.Empty(Deleted(node));
    }

    private static string Folder(SteppedNode node) => $"{node.Settings.Disk.AllDirs[0]}/t-0";

    private static IEnumerable<string> Deleted(SteppedNode node) =>
        node.Disk.List(Folder(node)).Select(e => e.Name).Where(n => n.EndsWith(SegmentFiles.Deleted, StringComparison.Ordinal));
}
