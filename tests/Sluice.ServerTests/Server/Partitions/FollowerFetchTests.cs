using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>A follower's fetch runs on another lane than the leader's append, so it can arrive while that append is unfinished.</summary>
public sealed class FollowerFetchTests : IDisposable
{
    private const int Follower = 2;
    private const int Epoch = 1;

    private readonly PartitionFixture _fixture = new();

    public FollowerFetchTests()
    {
        int[] replicas = [1, Follower];
        _fixture.Partition.Lead(1, new PartitionAssignment(Epoch, Epoch, replicas, replicas, IsRecovering: false), _fixture.Loop);
    }

    [Fact]
    public void A_follower_that_has_copied_the_records_of_an_unfinished_append_commits_them()
    {
        BeginAppendOfOneRecord();

        ErrorCode error = FetchAt(1);

        Assert.Equal((ErrorCode.None, 1), (error, _fixture.Log.HighWatermark));
    }

    [Fact]
    public void A_follower_that_lacks_the_records_of_an_unfinished_append_commits_nothing()
    {
        BeginAppendOfOneRecord();

        ErrorCode error = FetchAt(0);

        Assert.Equal((ErrorCode.None, 0), (error, _fixture.Log.HighWatermark));
    }

    [Fact]
    public void A_fetch_beyond_the_records_of_an_unfinished_append_is_out_of_range()
    {
        BeginAppendOfOneRecord();

        ErrorCode error = FetchAt(2);

        Assert.Equal((ErrorCode.OffsetOutOfRange, 0), (error, _fixture.Log.HighWatermark));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Does the first half of <see cref="Partition.Append"/>, after which readers see the records.</summary>
    private void BeginAppendOfOneRecord() => _fixture.Log.Append([new Batch().Append()], Epoch, AppendOrigin.Client, nowMs: 0);

    private ErrorCode FetchAt(long offset)
    {
        var fetch = new ReplicaFetch(Follower, BrokerEpoch: 1, offset, LogStartOffset: 0, IsEligible: true);
        return _fixture.Partition.OnFollowerFetch(fetch, Epoch, _fixture.Loop.Now, new WakeList());
    }
}
