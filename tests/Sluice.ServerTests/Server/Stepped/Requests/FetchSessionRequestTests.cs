using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>Incremental fetch sessions (KIP-227).</summary>
public sealed class FetchSessionRequestTests
{
    private readonly SteppedNode _node = SteppedNode.Running(1, SteppedOptions.With(("max.incremental.fetch.session.cache.slots", "2")));
    private readonly SteppedClient _client;
    private readonly Uuid _id;

    public FetchSessionRequestTests()
    {
        _client = _node.Connect();
        _id = _client.CreateTopic("t", 4);
    }

    [Fact]
    public void Epoch_minus_1_creates_no_session() =>
        Assert.Equal(0, Ask(0, -1, (0, 0)).SessionId);

    [Fact]
    public void An_incremental_fetch_returns_only_partitions_that_changed()
    {
        _client.Produce("t", 0, Batches.Of("a"));
        FetchResponse full = Ask(0, 0, (0, 0), (1, 0), (2, 0));
        Assert.NotEqual(0, full.SessionId);
        Assert.Equal([0, 1, 2], Partitions(full));

        FetchResponse second = Ask(full.SessionId, 1, (0, 1));
        Assert.Equal((ErrorCode.None, full.SessionId), ((ErrorCode)second.ErrorCode, second.SessionId));
        Assert.Empty(Partitions(second));

        _client.Produce("t", 1, Batches.Of("b"));
        Assert.Equal([1], Partitions(Ask(full.SessionId, 2)));
        Assert.Equal([1], Partitions(Ask(full.SessionId, 3)));
        Assert.Empty(Partitions(Ask(full.SessionId, 4, (1, 1))));
    }

    [Fact]
    public void A_partition_that_returned_records_moves_behind_the_others()
    {
        for (int i = 0; i < 3; i++) _client.Produce("t", i, Batches.Of("a"), acks: 1);
        FetchResponse full = Ask(0, 0, (0, 0), (1, 0), (2, 0));
        Assert.Equal([0, 1, 2], Partitions(full));
        _client.Produce("t", 0, Batches.Of("b"));
        FetchResponse next = Ask(full.SessionId, 1, (0, 1));
        Assert.Equal([0, 1, 2], Partitions(next));
        Ask(full.SessionId, 2, (0, 2), (1, 1), (2, 1));
        for (int i = 0; i < 3; i++) _client.Produce("t", i, Batches.Of("c"));
        var request = Request(full.SessionId, 3);
        request.MaxBytes = 1;
        int first = Assert.Single(_client.Fetch(request).Responses[0].Partitions, p => p.Records is { Length: > 0 }).PartitionIndex;
        request = Request(full.SessionId, 4);
        request.MaxBytes = 1;
        int second = Assert.Single(_client.Fetch(request).Responses[0].Partitions, p => p.Records is { Length: > 0 }).PartitionIndex;
        Assert.NotEqual(first, second);
    }

    [Fact]
    public void Removed_partitions_are_not_returned_and_a_session_without_partitions_ends()
    {
        int session = Ask(0, 0, (0, 0), (1, 0)).SessionId;
        FetchRequest request = Request(session, 1);
        request.ForgottenTopicsData.Add(new FetchRequestForgottenTopic { Topic = "t", Partitions = [0] });
        Assert.Equal(session, _client.Fetch(request).SessionId);
        _client.Produce("t", 0, Batches.Of("a"));
        Assert.Empty(Partitions(Ask(session, 2)));

        request = Request(session, 3);
        request.ForgottenTopicsData.Add(new FetchRequestForgottenTopic { Topic = "t", Partitions = [1] });
        FetchResponse last = _client.Fetch(request);
        Assert.Equal((ErrorCode.None, 0), ((ErrorCode)last.ErrorCode, last.SessionId));
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (ErrorCode)Ask(session, 4).ErrorCode);
    }

    [Fact]
    public void Unknown_sessions_and_wrong_epochs_are_refused()
    {
        int session = Ask(0, 0, (0, 0)).SessionId;

        AssertRefused(ErrorCode.FetchSessionIdNotFound, Ask(session ^ 1, 1));
        AssertRefused(ErrorCode.InvalidFetchSessionEpoch, Ask(session, 2));
        FetchRequest byId = SteppedRequests.FetchOf("", (0, 0));
        (byId.SessionId, byId.SessionEpoch, byId.Topics[0].TopicId) = (session, 1, _id);
        AssertRefused(ErrorCode.FetchSessionTopicIdError, _client.Fetch(byId, 13));
        Assert.Equal(ErrorCode.None, (ErrorCode)Ask(session, 1).ErrorCode);
    }

    [Fact]
    public void Epoch_0_replaces_a_session_and_epoch_minus_1_closes_it()
    {
        int first = Ask(0, 0, (0, 0)).SessionId;
        int second = Ask(first, 0, (0, 0)).SessionId;
        Assert.NotEqual(first, second);
        AssertRefused(ErrorCode.FetchSessionIdNotFound, Ask(first, 1));

        FetchResponse closed = Ask(second, -1, (0, 0));
        Assert.Equal((0, 1), (closed.SessionId, Partitions(closed).Length));
        AssertRefused(ErrorCode.FetchSessionIdNotFound, Ask(second, 1));
    }

    [Fact]
    public void A_larger_session_replaces_one_that_is_in_use_only_if_that_is_two_minutes_old()
    {
        int[] small = [Ask(0, 0, (0, 0)).SessionId, Ask(0, 0, (0, 0)).SessionId];
        Assert.Equal(0, Ask(0, 0, (0, 0), (1, 0)).SessionId);

        _node.Skip(121_000);
        Assert.All(small, id => Assert.Equal(ErrorCode.None, (ErrorCode)Ask(id, 1).ErrorCode));

        Assert.NotEqual(0, Ask(0, 0, (0, 0), (1, 0)).SessionId);
    }

    [Fact]
    public void If_there_are_too_many_sessions_one_that_was_unused_for_two_minutes_is_replaced()
    {
        int first = Ask(0, 0, (0, 0), (1, 0)).SessionId;
        int second = Ask(0, 0, (0, 0), (1, 0)).SessionId;
        FetchResponse without = Ask(0, 0, (0, 0));
        Assert.Equal((0, 1), (without.SessionId, Partitions(without).Length));

        _node.Skip(119_000);
        Assert.Equal(ErrorCode.None, (ErrorCode)Ask(second, 1).ErrorCode);
        _node.RunFor(2_000);
        Assert.NotEqual(0, Ask(0, 0, (0, 0)).SessionId);
        AssertRefused(ErrorCode.FetchSessionIdNotFound, Ask(first, 1));
        Assert.Equal(ErrorCode.None, (ErrorCode)Ask(second, 2).ErrorCode);
    }

    [Fact]
    public void A_partition_is_returned_again_when_its_error_is_over()
    {
        FetchRequest request = SteppedRequests.FetchOf("later", (0, 0));
        request.SessionEpoch = 0;
        FetchResponse full = _client.Fetch(request);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (ErrorCode)full.Responses[0].Partitions[0].ErrorCode);
        _client.CreateTopic("later");

        FetchResponse next = Ask(full.SessionId, 1);

        Assert.Equal(ErrorCode.None, (ErrorCode)next.Responses[0].Partitions[0].ErrorCode);
        Assert.Empty(Partitions(Ask(full.SessionId, 2)));
    }

    /// <summary>Followers ignore what they were told in another leader epoch.</summary>
    [Fact]
    public void A_partition_is_returned_again_if_the_client_knows_another_leader_epoch()
    {
        int session = Ask(0, 0, (0, 0)).SessionId;
        FetchRequest request = SteppedRequests.FetchOf("t", (0, 0));
        (request.SessionId, request.SessionEpoch, request.Topics[0].Partitions[0].CurrentLeaderEpoch) = (session, 1, 0);

        FetchResponse next = _client.Fetch(request);

        Assert.Equal([0], Partitions(next));
        Assert.Equal(ErrorCode.None, (ErrorCode)next.Responses[0].Partitions[0].ErrorCode);
        Assert.Empty(Partitions(Ask(session, 2)));
    }

    [Fact]
    public void A_session_does_not_keep_partitions_whose_topic_name_is_invalid()
    {
        string invalid = new('x', 32_000);
        FetchRequest request = SteppedRequests.FetchOf(invalid, (0, 0));
        request.Topics.Add(SteppedRequests.FetchOf("t", (0, 0)).Topics[0]);
        request.SessionEpoch = 0;
        FetchResponse full = _client.Fetch(request);
        Assert.Equal([3, 0], full.Responses.Select(static topic => (int)topic.Partitions[0].ErrorCode));
        Assert.Empty(Partitions(Ask(full.SessionId, 1)));

        request = SteppedRequests.FetchOf(invalid, (1, 0));
        (request.SessionId, request.SessionEpoch) = (full.SessionId, 2);
        Assert.Equal([1], Partitions(_client.Fetch(request)));
        Assert.Empty(Partitions(Ask(full.SessionId, 3)));
    }

    [Fact]
    public void A_new_log_start_offset_is_returned()
    {
        _client.Produce("t", 0, Batches.Of("a", "b"));
        int session = Ask(0, 0, (0, 2)).SessionId;
        Assert.Empty(Partitions(Ask(session, 1)));
        _client.DeleteRecords("t", 0, 1);
        Assert.Equal([0], Partitions(Ask(session, 2)));
    }

    private static void AssertRefused(ErrorCode error, FetchResponse response)
    {
        Assert.Equal((error, 0), ((ErrorCode)response.ErrorCode, response.SessionId));
        Assert.Empty(response.Responses);
    }

    private static int[] Partitions(FetchResponse response) =>
        [.. response.Responses.SelectMany(t => t.Partitions).Select(p => p.PartitionIndex).Order()];

    private FetchResponse Ask(int session, int epoch, params ReadOnlySpan<(int Partition, long Offset)> partitions) =>
        _client.Fetch(Request(session, epoch, partitions));

    private static FetchRequest Request(int session, int epoch, params ReadOnlySpan<(int Partition, long Offset)> partitions)
    {
        FetchRequest request = SteppedRequests.FetchOf("t", partitions);
        if (partitions.Length == 0) request.Topics.Clear();
        request.SessionId = session;
        request.SessionEpoch = epoch;
        return request;
    }
}
