using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A flush writes into the folder of its replica. So the folder must stay what it is until the flush has ended.</summary>
public sealed class FlushAndDeletionTests : IDiskFaults
{
    private const string Topic = "t";
    private readonly SteppedNode _node;
    private Action? _duringFlush;
    private DiskFailure? _failure;

    // With some seeds, the flush begins while another lane is interrupted that the rest of the node needs. Then nothing can go on.
    public FlushAndDeletionTests() => _node = SteppedNode.Running(seed: 2, new SteppedOptions
    {
        Properties = [("log.dirs", "/data/a,/data/b"), ("metadata.log.dir", "/meta"), NoFlushing.OfNode],
        Faults = this,
        InterleaveOneIn = 50,
    });

    [Fact]
    public void A_flush_of_a_deleted_topic_does_not_write_into_the_new_topic_of_the_same_name()
    {
        Uuid old = _node.Connect().CreateTopic(Topic, 1, ("flush.messages", "1"));
        for (int life = 0; life < 3; life++)
        {
            // Each life has a higher leader epoch. The replica's checkpoint gets it with the next flush.
            _node.Connect().Produce(Topic, 0, Batches.Of("old"));
            _node.Stop();
            _node.Start();
        }

        _duringFlush = ReplaceTopic;
        _node.Connect().Produce(Topic, 0, Batches.Of("old"));
        _node.RunUntil(() => _duringFlush is null && _node.Node!.View.Topics.Find(Topic) is { } topic && topic.Id != old
            && topic[0]!.Role == PartitionRole.Leader);
        Assert.Equal(ErrorCode.None, (ErrorCode)_node.Connect().Produce(Topic, 0, Batches.Of("new")).ErrorCode);

        _node.Stop();
        _node.Start();

        Assert.Equal(ErrorCode.None, (ErrorCode)_node.Connect().Produce(Topic, 0, Batches.Of("newer")).ErrorCode);
    }

    [Fact]
    public void A_topic_that_waits_for_the_deletion_of_its_namesake_reports_no_failed_disk()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic(Topic);
        node.Scheduler.Held = static name => name == "housekeeping";
        client.DeleteTopic(Topic);
        client.CreateTopic(Topic);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (ErrorCode)client.Produce(Topic, 0, Batches.Of("new")).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (ErrorCode)client.Fetch(Topic, 0, 0).ErrorCode);

        node.Scheduler.Held = null;
        node.RunUntil(() => node.Node!.View.Topics.Find(Topic)![0]!.Role == PartitionRole.Leader);
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce(Topic, 0, Batches.Of("new")).ErrorCode);
    }

    [Fact]
    public void A_flush_that_fails_while_the_node_stops_prevents_the_marker_of_a_clean_stop()
    {
        _node.Connect().CreateTopic(Topic, 1, ("flush.messages", "1"));
        Partition partition = _node.Node!.View.Topics.Find(Topic)![0]!;
        _duringFlush = () =>
        {
            _node.BeginStop();
            for (int i = 0; i < 100_000 && partition.Log is not null; i++)
            {
                // The stop waits for the request and then for the flush, but each wait has a time limit.
                if (i == 5_000) _node.Time.AdvanceMs(200);
                if (i == 10_000) _node.Time.AdvanceMs(_node.Settings.Cluster.StopTimeoutMs);
                _node.Scheduler.Interleave!();
            }
            Assert.Null(partition.Log);
            _failure = DiskFailure.Io;
        };
        SteppedClient client = _node.Connect();

        // The request outlasts the jump of the clock, or its timeout could come first.
        Assert.Equal(ErrorCode.NotLeaderOrFollower, client.Ask(SteppedRequests.ProduceOf(Topic, 0, Batches.Of("a"), timeoutMs: 600_000)));
        _node.RunUntil(() => _node.IsStopped);
        client.Pump();

        Assert.True(client.IsClosed);
        Assert.Null(_node.Disk.Find($"{partition.Directory!.Path}/{CleanShutdownFile.Name}"));
    }

    [Fact]
    public void A_topic_that_was_deleted_just_before_a_stop_leaves_no_folder()
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic(Topic);
        client.Produce(Topic, 0, Batches.Of("a"));
        _node.Scheduler.Held = static name => name == "replicas";
        client.Send(ApiKey.DeleteTopics, 5, new DeleteTopicsRequest { TopicNames = [Topic], TimeoutMs = 1000 });
        _node.RunFor(500);
        _node.BeginStop();
        _node.RunFor(1_000);
        _node.Scheduler.Held = null;
        _node.RunUntil(() => _node.IsStopped);
        _node.FinishStop();

        _node.Start();
        _node.RunFor(120_000);

        foreach (string directory in (string[])["/data/a", "/data/b"])
            Assert.DoesNotContain(_node.Disk.List(directory), static entry => entry.IsDirectory);
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation)
    {
        if (_duringFlush is not { } action || operation.Kind != DiskOperationKind.Flush
            || !operation.Path.EndsWith("/t-0/00000000000000000000.log", StringComparison.Ordinal)) return default;
        _duringFlush = null;
        action();
        return new DiskFault { Failure = _failure };
    }

    /// <summary>Deletes the topic, creates it again and writes to it, while the flush waits for the disk.</summary>
    private void ReplaceTopic()
    {
        SteppedClient client = _node.Connect("admin");
        client.Send(ApiKey.DeleteTopics, 5, new DeleteTopicsRequest { TopicNames = [Topic], TimeoutMs = 1000 });
        var topic = new CreateTopicsRequestTopic { Name = Topic, NumPartitions = 1, ReplicationFactor = 1 };
        topic.Configs.Add(new CreateTopicsRequestConfig { Name = "flush.messages", Value = "1" });
        client.Send(ApiKey.CreateTopics, 5, new CreateTopicsRequest { Topics = [topic], TimeoutMs = 1000 });
        for (int i = 1; i <= 10_000; i++)
        {
            if (i % 1_000 == 0)
                client.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of("new")));
            client.Pump();
            _node.Scheduler.Interleave!();
        }
    }
}
