using Sluice.Base.Buffers;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas.Followers;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Ages;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>How old a follower takes a copied record to be.</summary>
public sealed class CopiedAgeTests
{
    private const long NowMs = Batches.NowMs;

    /// <summary>Apache Kafka and earlier releases name no age.</summary>
    [Theory]
    [InlineData(90_000L, 1, NowMs, 90_000, true)]
    [InlineData(90_000L, 2, NowMs, 90_000, false)]
    [InlineData(1L, 1, NowMs - 7, 1, false)]
    [InlineData(-5L, 1, NowMs - 7, 0, false)]
    [InlineData(RecordAge.UnknownMs, 1, NowMs - 7, 0, false)]
    [InlineData(null, 1, NowMs - 7, 7, false)]
    [InlineData(null, 1, 1, NowMs - 1, true)]
    [InlineData(null, 0, NowMs - 7, 0, false)]
    [InlineData(null, 1, NowMs + 7, 0, false)]
    [InlineData(null, 1, 0, 0, false)]
    public void A_copy_has_the_age_that_its_leader_names_or_else_that_of_its_timestamp_if_it_is_committed(
        long? namedMs, long highWatermark, long timestampMs, long ageMs, bool mustStoreAges)
    {
        using var fixture = new PartitionFixture();
        using var pool = new BufferPool();
        fixture.Partition.Follow(leaderEpoch: 1, new WakeList());
        fixture.Pass(0);
        var followed = new FollowedPartition(fixture.Partition, leaderEpoch: 1);
        followed.CreateRequest(1_000, 1_000, fixture.Loop.Now);
        byte[] batch = new Batch { LeaderEpoch = 1, TimestampMs = timestampMs }.Bytes();
        NativeBuffer frame = pool.RentExact(batch.Length);
        batch.CopyTo(frame.Span);
        var fetched = new FetchedPartition
        {
            HighWatermark = highWatermark, RecordsLength = batch.Length, Ages = namedMs is { } ms ? [new(1, ms)] : null,
        };

        FollowerAppend append = FollowerAppend.TryCreate(followed, fetched, new(frame.Whole, frame, 0, 17), fixture.Loop, static _ => { })!;
        append.Submit();
        fixture.Pass(0);
        frame.Release();

        Assert.Equal((ErrorCode.None, ageMs, mustStoreAges), (append.Error, fixture.Log.State.Arrivals.AgeMs(1), append.MustStoreAges));
        Assert.Equal(Math.Min(1, highWatermark), fixture.Log.HighWatermark);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Ages_are_read_as_they_were_written(int count)
    {
        RecordAge[] ages = [.. Enumerable.Range(1, count).Select(static i => new RecordAge(i, 100 * i))];
        var writer = new WireWriter();
        RecordAges.Write(writer, ages);
        var reader = new WireReader(writer.Written);

        Assert.Equal((RecordAges.Tag, writer.Length), ((int)reader.ReadTag(out int end), end));
        Assert.Equal(ages, RecordAges.Read(ref reader));
    }
}
