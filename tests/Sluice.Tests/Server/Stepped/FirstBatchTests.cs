using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>The first batch of an idempotent producer arrives before its topic exists, and more batches are on their way.</summary>
public sealed class FirstBatchTests
{
    private readonly SteppedClient _client = SteppedNode.Running().Connect();

    public FirstBatchTests()
    {
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Produce(sequence: 0));
        _client.CreateTopic("t");
    }

    [Fact]
    public void Later_batches_do_not_overtake_it()
    {
        Assert.Equal([ErrorCode.NotLeaderOrFollower, ErrorCode.NotLeaderOrFollower], [Produce(1), Produce(2)]);

        for (int sequence = 0; sequence < 3; sequence++) Assert.Equal(ErrorCode.None, Produce(sequence));

        Assert.Equal(["0", "1", "2"], _client.ReadAll("t").Select(static record => record.Value));
    }

    [Fact]
    public void A_producer_that_has_sent_it_to_another_leader_is_refused_only_once() =>
        Assert.Equal([ErrorCode.NotLeaderOrFollower, ErrorCode.None], [Produce(7), Produce(7)]);

    [Fact]
    public void Other_producers_are_not_refused() => Assert.Equal(ErrorCode.None, Produce(7, producerId: 6));

    private ErrorCode Produce(int sequence, long producerId = 5) =>
        (ErrorCode)_client.Produce("t", 0, Batches.Idempotent(producerId, 0, sequence, $"{sequence}")).ErrorCode;
}
