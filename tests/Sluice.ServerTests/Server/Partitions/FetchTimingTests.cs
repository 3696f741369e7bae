using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Followers;
using Sluice.Server.Replicas.Partitions;
using Sluice.Tests.Server.Network;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>When a follower fetches, and what it asks for. The test is its leader. The time is simulated, and links take none.</summary>
public sealed class FetchTimingTests : ILaneOwner, IDisposable
{
    private const short Version = 17;
    private const int Epoch = 2;

    // With two directories, their lanes do all writes. So an append ends after the response has been read.
    private readonly SteppedNode _node = SteppedNode.Running(1, SteppedOptions.With(("log.dirs", "/a,/b")));
    private readonly BufferPool _buffers = new();
    private readonly HostedTopic _topic;
    private readonly IListener _listener;
    private readonly ScriptedPeer _leader;
    private readonly ReplicaFetcher _fetcher;
    private int _correlationId;

    public FetchTimingTests()
    {
        _node.Connect().CreateTopic("t", 2);
        _node.RunFor(100);
        _topic = _node.Node!.View.Topics.Find("t")!;
        _listener = _node.Network.Host("leader").Listen("leader", 7, backlog: 4);
        _leader = new ScriptedPeer(_listener, ApiKey.Fetch, Version);
        NodeParts parts = _node.Node.Parts;
        FollowerServices services = NodeReplicas.CreateFollowerServices(_node.Settings, parts.Seams, parts);
        Lane lane = _node.Scheduler.Create(new("fetcher"), this, parts.Seams.Transport, static (_, failure) => throw failure);
        _fetcher = new ReplicaFetcher(services, leaderId: 2, lane, _buffers);
    }

    [Theory]
    [InlineData(1, 1, false, "after 100 ms, new session: 0@0 1@0, waits 500")]
    [InlineData(1, 1, true, "after 15 ms, new session: 0@0 1@0, waits 500")]
    [InlineData(1, 0, false, "none")]
    [InlineData(0, Epoch + 1, false, "none")]
    public void A_waiting_fetch_is_given_up_only_for_a_partition_that_it_lacks_and_that_has_had_an_election(
        int partition, int epoch, bool wasHandedOver, string next)
    {
        Begin(partitions: 1);
        Respond(new());
        Assert.Equal("after 0 ms:, waits 500", TakeFetch());
        _topic[partition]!.WasHandedOver = wasHandedOver;

        Follow(partition, epoch);

        Assert.Equal(next, TakeFetch());
    }

    [Theory]
    [InlineData(2, false, "after 20 ms: forgets 0, waits 5")]
    [InlineData(2, true, "none")]
    [InlineData(1, false, "none")]
    public void Only_a_partition_that_flushes_alone_and_keeps_others_waiting_is_left_out(int partitions, bool sharesFlush, string next)
    {
        Begin(partitions);
        _node.RunFor(7);
        Hold("flusher");

        Respond(new() { Records = Records(sharesFlush ? Epoch : Epoch - 1, Epoch) });

        Assert.Equal(next, TakeFetch());
        Hold(null);
        if (next != "none") Respond();
        Assert.StartsWith("after 0 ms: 0@2,", TakeFetch(), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_flush_has_its_own_time_before_it_is_left_out()
    {
        Begin(partitions: 2);
        Hold("flusher");
        Respond(new() { PartitionIndex = 1, Records = Records(Epoch) });
        _node.RunFor(10);
        Hold(null);
        Assert.Equal("after 0 ms: 1@1, waits 500", TakeFetch());
        _node.RunFor(5);
        Hold("flusher");

        Respond(new() { Records = Records(Epoch - 1, Epoch) });

        Assert.Equal("after 20 ms: forgets 0, waits 5", TakeFetch());
    }

    [Fact]
    public void A_follower_names_a_new_log_start_once_it_is_on_the_disk_and_fetches_often_until_then()
    {
        Begin(partitions: 1);
        Respond(new() { Records = Records(Epoch, Epoch, Epoch) });
        Assert.Equal("after 0 ms: 0@3, waits 500", TakeFetch());

        foreach (int start in (int[])[1, 2])
        {
            Respond(new() { HighWatermark = 3, LogStartOffset = start });
            Assert.Equal($"after 0 ms: 0@3{(start == 1 ? "" : " from 1")}, waits 20", TakeFetch());
            Respond();
            Assert.Equal($"after 0 ms: 0@3 from {start}, waits 1000", TakeFetch());
        }
    }

    [Fact]
    public void A_copy_of_old_records_is_reported_only_when_their_ages_are_stored_and_the_other_partitions_go_on_meanwhile()
    {
        Begin(partitions: 2);
        Hold("housekeeping");

        Respond(new() { HighWatermark = 1, Records = Records(Epoch) });

        Assert.Equal("after 0 ms: forgets 0, waits 5", TakeFetch());
        Hold(null);
        Respond();
        Assert.Equal("after 0 ms: 0@1, waits 1000", TakeFetch());
    }

    public void Dispose()
    {
        _fetcher.Lane.Post(_ => _fetcher.Close());
        _node.RunUntilIdle();
        _listener.Dispose();
        _buffers.Dispose();
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready) => ((PeerConnection)ready.Token).OnReady(ready.Readiness);

    bool ILaneOwner.EndOfStep(Lane lane) => false;

    /// <summary>One batch for each epoch, with a timestamp in 1970. Several epochs at once can't share a flush.</summary>
    private static byte[] Records(params int[] epochs) =>
        [.. epochs.SelectMany((epoch, i) => new Batch { BaseOffset = i, LeaderEpoch = epoch }.Bytes())];

    /// <summary>Follows the first partitions, and takes the first fetch.</summary>
    private void Begin(int partitions)
    {
        for (int i = 0; i < partitions; i++) Follow(i, Epoch);
        _fetcher.Lane.Post(_ => _fetcher.Connect("leader", 7));
        Assert.StartsWith("after 0 ms, new session: 0@0", TakeFetch(), StringComparison.Ordinal);
    }

    private void Follow(int partition, int epoch)
    {
        _topic[partition]!.Follow(epoch, new WakeList());
        _fetcher.Lane.Post(_ => _fetcher.Follow(_topic[partition]!, epoch));
        _node.RunUntilIdle();
    }

    private void Hold(string? lanes)
    {
        _node.Scheduler.Held = lanes is null ? null : lane => lane.StartsWith(lanes, StringComparison.Ordinal);
        _node.RunUntilIdle();
    }

    private void Respond(FetchResponsePartition? partition = null)
    {
        var response = new FetchResponse { SessionId = 7 };
        if (partition is not null) response.Responses.Add(new() { TopicId = _topic.Id, Partitions = [partition] });
        var writer = new WireWriter();
        writer.WriteUnsignedVarint(0); // the tags of the header
        response.Write(writer, Version);
        _leader.Respond(_correlationId, writer.Written);
    }

    /// <summary>Describes the next fetch, unless there is none for 150 ms.</summary>
    private string TakeFetch()
    {
        for (int elapsedMs = 0; elapsedMs < 150; elapsedMs++, _node.RunFor(1))
        {
            for (int turn = 0; turn < 3; turn++) // A new connection first asks for the versions.
            {
                _node.RunUntilIdle();
                if (_leader.TakeRequest() is not { } taken) continue;
                _correlationId = taken.CorrelationId;
                return $"after {elapsedMs} ms{Describe(_leader.ReadTaken<FetchRequest>())}";
            }
        }
        return "none";
    }

    private static string Describe(FetchRequest fetch)
    {
        IEnumerable<string> named = fetch.Topics.SelectMany(static topic => topic.Partitions).OrderBy(static one => one.Partition)
            .Select(static one => $" {one.Partition}@{one.FetchOffset}{(one.LogStartOffset > 0 ? $" from {one.LogStartOffset}" : "")}")
            .Concat(fetch.ForgottenTopicsData.SelectMany(static topic => topic.Partitions).Select(static index => $" forgets {index}"));
        return $"{(fetch.SessionEpoch == 0 ? ", new session" : "")}:{string.Concat(named)}, waits {fetch.MaxWaitMs}";
    }
}
