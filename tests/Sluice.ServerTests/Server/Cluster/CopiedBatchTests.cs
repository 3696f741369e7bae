using Sluice.Coordination.ShareStates;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>What a mirror writes must not wear a broker out.</summary>
public sealed class CopiedBatchTests : TieredCluster
{
    [Fact]
    public void Many_small_batches_take_no_more_memory_than_one_of_their_size()
    {
        Start(1);
        Client.CreateTopic("few");
        Client.CreateTopic("many");
        Client.Produce("t", 0, Batches.Of("a")); // The first small batch makes the buffers of the journal.
        byte[] gaps = [.. Enumerable.Range(0, 10_000).SelectMany(static i => CopiedBatches.CreateGap(i, 1))];
        long few = Measure("few", Batches.Of(new string('a', gaps.Length)));

        Assert.InRange(Measure("many", gaps), 0, few + (3 * gaps.Length));
        Assert.Equal(10_000, Client.Produce("many", 0, Batches.Of("a")).BaseOffset);

        long Measure(string topic, byte[] records)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Equal(0, Client.Produce(topic, 0, records, CopiedBatches.Acks).ErrorCode);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void A_share_group_passes_over_a_gap_at_once()
    {
        Start(1);
        Assert.Equal(0, Client.Produce("t", 0, CopiedBatches.CreateGap(0, 1 << 30), CopiedBatches.Acks).ErrorCode);
        Tier(Batches.Of("a"));
        var key = new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = [new ShareKey("g", TopicId, 0).ToString()] };
        Client.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 6, key);
        RunFor(500);
        Client.Call<InitializeShareGroupStateResponse>(ApiKey.InitializeShareGroupState, 0, new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = TopicId, Partitions = [new() { StateEpoch = 1, StartOffset = 0 }] }],
        });
        var request = new ShareFetchRequest { GroupId = "g", MemberId = "m", MaxRecords = 10, MinBytes = 1, MaxWaitMs = 20_000 };
        request.Topics.Add(new() { TopicId = TopicId, Partitions = [new()] });

        var response = Client.Call<ShareFetchResponse>(ApiKey.ShareFetch, 1, request);

        Assert.Equal(1 << 30, Assert.Single(response.Responses[0].Partitions[0].AcquiredRecords).FirstOffset);
    }
}
