using Sluice.Protocol.Records;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Apache Kafka can leave state in a directory with which Sluice cannot go on.</summary>
public sealed class KafkaLeftoverTests
{
    private readonly SteppedNode _node = SteppedNode.Running(
        options: SteppedOptions.With(("log.dirs", "/data"), ("remote.log.storage.system.enable", "true")));

    [Fact]
    public void A_node_does_not_start_if_records_are_only_in_tiered_storage()
    {
        _node.Connect().CreateTopic("__remote_log_metadata");
        OffsetCheckpointFile starts = LeaveCheckpointBeforeFirstSegment();

        Exception refusal = Assert.ThrowsAny<Exception>(() => _node.Start());

        Assert.Contains("t-0 before offset 1 are only in tiered storage", refusal.ToString(), StringComparison.Ordinal);
        Assert.Equal(0, Assert.Single(starts.Read()).Value);
    }

    [Fact]
    public void An_old_checkpoint_is_not_taken_for_tiered_storage_if_Kafka_has_never_used_that()
    {
        LeaveCheckpointBeforeFirstSegment();

        _node.Start();

        Assert.Single(_node.Connect().ReadAll("t", from: 1));
    }

    [Fact]
    public void The_start_warns_of_an_open_transaction()
    {
        _node.Connect().CreateTopic("t");
        _node.Kill();
        var settings = new RecordBatchSettings { ProducerId = 5, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        using (IDiskFile file = _node.Disk.Open("/data/t-0/00000000000000000000.log", DiskOpenMode.ReadWrite))
            file.WriteAt(0, Batches.Of(settings, 1, "x"));

        _node.Start();

        Assert.Contains(_node.Log.Lines, static line => line.Contains("t-0 has an open transaction", StringComparison.Ordinal));
    }

    private OffsetCheckpointFile LeaveCheckpointBeforeFirstSegment()
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t", 1, ("remote.storage.enable", "true"), ("segment.bytes", "1048576"));
        for (int i = 0; i < 2; i++) client.Produce("t", 0, Batches.Of(new string('x', 900_000)));
        _node.Stop();
        _node.Disk.DeleteFile("/data/t-0/00000000000000000000.log");
        var starts = new OffsetCheckpointFile(_node.Disk, $"/data/{OffsetCheckpointFile.LogStartName}");
        starts.Write([new(new TopicPartition("t", 0), 0)]);
        return starts;
    }
}
