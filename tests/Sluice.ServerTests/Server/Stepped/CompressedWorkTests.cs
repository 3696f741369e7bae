using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A small request with compressed batches can mean much work and much memory. Other clients must not suffer from that.</summary>
public sealed class CompressedWorkTests
{
    private const int Partitions = 200;

    private static readonly byte[] Megabyte =
        Batches.Of(new RecordBatchSettings { Codec = CompressionType.Zstd }, Batches.NowMs, new string('a', 1_000_000));

    [Fact]
    public void A_loop_leaves_damaged_batches_to_the_pool_if_they_are_many()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient producer = node.Connect();
        producer.CreateTopic("t", Partitions);
        byte[] damaged = [.. Megabyte];
        damaged[RecordBatchHeader.Size + 5]++; // the size of the content
        RecordBatchEdit.SetChecksum(damaged);
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);

        producer.Send(ApiKey.Produce, 12, ToAllPartitions(damaged));

        Assert.Null(producer.TryReceive<ProduceResponse>(ApiKey.Produce, 12));
        node.Scheduler.Held = null;
        ProduceResponse response = producer.Receive<ProduceResponse>(ApiKey.Produce, 12);
        Assert.All(response.Responses[0].PartitionResponses, static one => Assert.NotEqual(ErrorCode.None, (ErrorCode)one.ErrorCode));
    }

    [Theory]
    [InlineData(CompressionType.Lz4, 200_000, true)]
    [InlineData(CompressionType.Snappy, 200_000, true)]
    [InlineData(CompressionType.Zstd, 80_000, true)]
    [InlineData(CompressionType.Lz4, 300_000, false)]
    [InlineData(CompressionType.Zstd, 100_000, false)]
    [InlineData(CompressionType.Gzip, 80_000, false)]
    public void A_loop_checks_one_large_batch_after_the_other_unless_they_take_long(CompressionType codec, int bytes, bool isOnLoop)
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient producer = node.Connect();
        producer.CreateTopic("t");
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);

        for (int i = 0; i < 4; i++)
        {
            producer.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Noise(codec, bytes)));
            Assert.Equal(isOnLoop, producer.TryReceive<ProduceResponse>(ApiKey.Produce, 12) is not null);
        }
    }

    [Theory]
    [InlineData(CompressionType.None, 100_000, "3", true)]
    [InlineData(CompressionType.None, 200_000, "3", false)]
    [InlineData(CompressionType.Lz4, 14_000, "3", true)]
    [InlineData(CompressionType.Lz4, 20_000, "3", false)]
    [InlineData(CompressionType.Gzip, 1_000, "19", true)]
    [InlineData(CompressionType.Gzip, 14_000, "19", false)]
    public void A_loop_compresses_a_batch_again_only_if_its_size_and_the_level_promise_little_work(
        CompressionType codec, int bytes, string level, bool isOnLoop)
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient producer = node.Connect();
        producer.CreateTopic("t", 1, ("compression.type", "zstd"), ("compression.zstd.level", level));
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);

        producer.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Noise(codec, bytes)));

        Assert.Equal(isOnLoop, producer.TryReceive<ProduceResponse>(ApiKey.Produce, 12) is not null);
    }

    [Fact]
    public void A_small_batch_that_grows_beyond_the_estimate_is_compressed_again_by_the_pool()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient producer = node.Connect();
        producer.CreateTopic("t", 1, ("compression.type", "gzip"));
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);

        producer.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Megabyte));

        Assert.Null(producer.TryReceive<ProduceResponse>(ApiKey.Produce, 12));
        node.Scheduler.Held = null;
        Assert.Equal(0, producer.Receive<ProduceResponse>(ApiKey.Produce, 12).Responses[0].PartitionResponses[0].BaseOffset);
    }

    [Fact]
    public void A_small_request_does_not_wait_for_many_large_batches_on_its_loop()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions { Loops = 1 });
        SteppedClient large = node.Connect("large");
        SteppedClient small = node.Connect("small");
        large.CreateTopic("t", 4);
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);

        large.Send(ApiKey.Produce, 12, ToAllPartitions(Noise(CompressionType.Lz4, 200_000), count: 4));
        large.Settle();

        Assert.Equal(0, small.Produce("t", 0, Batches.Of("small")).BaseOffset);
        node.Scheduler.Held = null;
        Assert.Equal(1, large.Receive<ProduceResponse>(ApiKey.Produce, 12).Responses[0].PartitionResponses[0].BaseOffset);
    }

    [Fact]
    public void Requests_with_much_work_take_turns()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions { Loops = 1, Properties = [("num.io.threads", "1")] });
        SteppedClient first = node.Connect("first");
        SteppedClient second = node.Connect("second");
        first.CreateTopic("t", Partitions);
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);
        first.Send(ApiKey.Produce, 12, ToAllPartitions(Megabyte));
        first.Settle();
        second.Send(ApiKey.Produce, 12, ToAllPartitions(Megabyte, count: 20));
        second.Settle();

        node.Scheduler.Held = null;

        Assert.Equal(0, second.Receive<ProduceResponse>(ApiKey.Produce, 12).Responses[0].PartitionResponses[0].BaseOffset);
        ProduceResponse response = first.Receive<ProduceResponse>(ApiKey.Produce, 12);
        Assert.All(response.Responses[0].PartitionResponses, static one => Assert.Equal(one.Index < 20 ? 1 : 0, one.BaseOffset));
    }

    [Fact]
    public void A_request_that_grows_beyond_the_memory_writes_nothing_and_loses_its_connection()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions { MemoryBytes = 256 << 20 });
        SteppedClient producer = node.Connect();
        producer.CreateTopic("t", Partitions, ("compression.type", "uncompressed"));

        producer.Send(ApiKey.Produce, 12, ToAllPartitions(Megabyte));
        producer.Settle();

        Assert.True(producer.IsClosed);
        Assert.Equal(0, node.Node!.Network.Loops.Sum(static loop => loop.Buffers.RentedBytes));
        Assert.Equal(0, node.Connect().Produce("t", 0, Megabyte).BaseOffset);
    }

    [Theory]
    [InlineData(3_000_000, ErrorCode.None)]
    [InlineData(5_000_000, ErrorCode.MessageTooLarge)]
    public void No_batch_is_accepted_that_compaction_might_lack_the_memory_for(int bytes, ErrorCode expected)
    {
        SteppedClient producer = SteppedNode.Running(options: new SteppedOptions { MemoryBytes = 64 << 20 }).Connect();
        producer.CreateTopic("t", 1, ("max.message.bytes", "100000000"));

        Assert.Equal(expected, (ErrorCode)producer.Produce("t", 0, Batches.Of(new string('a', bytes))).ErrorCode);
    }

    /// <summary>A batch that has about so many bytes when it is compressed.</summary>
    private static byte[] Noise(CompressionType codec, int bytes)
    {
        // Only gzip and zstd save the two bits of each character that Base64 doesn't use.
        byte[] noise = new byte[codec is CompressionType.Gzip or CompressionType.Zstd ? bytes : bytes * 3 / 4];
        new Random(1).NextBytes(noise);
        return Batches.Of(new RecordBatchSettings { Codec = codec }, Batches.NowMs, Convert.ToBase64String(noise));
    }

    private static ProduceRequest ToAllPartitions(byte[] batch, int count = Partitions)
    {
        ProduceRequest request = SteppedRequests.ProduceOf("t", 0, batch);
        for (int i = 1; i < count; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        return request;
    }
}
