using Sluice.Connections;
using Sluice.Consuming;
using Sluice.Protocol.Records;
using Sluice.Serialization;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>The call with which listeners read.</summary>
public sealed class ConsumeManyTests : ListenerFixture
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task Each_record_is_decoded_and_returned_once_and_bad_ones_are_thrown_in_their_places(int size)
    {
        int[] bad = [0, 5, 6, 19, 30];
        for (int i = 0; i < 4; i++) await SendAsync(0, i * 10, i < 3 ? 10 : 600);
        var values = new PickyDeserializer(bad);
        await using IConsumer<string, int> consumer = Client.CreateConsumer<string, int>(new(), new() { ValueDeserializer = values });
        consumer.Assign([new TopicPartitionOffset("t", 0, 0)]);
        var buffer = new ConsumeResult<string, int>[size];
        for (int next = 0; next < 630;)
        {
            if (bad.Contains(next))
            {
                var failure = await Assert.ThrowsAsync<DeserializationException>(() => consumer.ConsumeManyAsync(buffer, Wait).AsTask());
                Assert.Equal(next++, failure.Position!.Value.Offset.Value);
            }
            else
            {
                int count = await consumer.ConsumeManyAsync(buffer, Wait);
                Assert.Equal(Math.Min(size, bad.FirstOrDefault(one => one > next, 630) - next), count);
                Assert.Equal(Enumerable.Range(next, count), buffer[..count].Select(static one => one.Value));
                Assert.All(buffer[..count], static one => Assert.Equal(one.Value, one.Offset.Value));
                next += count;
            }
            Assert.Equal(next, consumer.GetPosition(First).Value);
            Assert.Equal(next - bad.Count(one => one < next), values.Decoded);
        }
        Assert.Equal(0, await consumer.ConsumeManyAsync(buffer, TimeSpan.Zero));
    }

    [Fact]
    public async Task It_goes_on_after_a_start_inside_a_batch_after_single_reads_and_after_pauses()
    {
        for (int i = 0; i < 3; i++) await SendAsync(0, i * 10, 10);
        await using IConsumer<string, int> consumer = Client.CreateConsumer<string, int>(new() { FetchMaxWaitMs = 50 });
        consumer.Assign([new TopicPartitionOffset("t", 0, 5)]);
        var buffer = new ConsumeResult<string, int>[7];
        List<int> read = [];
        while (read.Count < 25)
        {
            read.Add((await consumer.ConsumeOneAsync(Wait))!.Value.Value);
            int count = await consumer.ConsumeManyAsync(buffer, TimeSpan.Zero);
            read.AddRange(buffer[..count].Select(static one => one.Value));
            consumer.Pause(First);
            Assert.Equal(0, await consumer.ConsumeManyAsync(buffer, TimeSpan.Zero));
            consumer.Resume(First);
        }
        Assert.Equal(Enumerable.Range(5, 25), read);
    }

    [Fact]
    public async Task Batches_that_overlap_repeat_no_offset()
    {
        var assignment = new Assignment(1 << 20);
        var partition = new AssignedPartition(First, 0);
        assignment.Change(all => { all[First] = partition; });
        byte[] batches = [.. BuildThreeRecords(0), .. BuildThreeRecords(1)];
        using var frame = new ResponseFrame(batches.Length);
        batches.CopyTo(frame.Memory);
        assignment.OnFetched(new FetchedRecords(partition, frame, frame.Memory, new AbortedTransactions([])), partition.FetchOffset, 4, 3);
        var loop = new RecordLoop<string, string>(assignment, new(new StringSerde(), new StringSerde()), new LoopWork(assignment));
        var buffer = new ConsumeResult<string, string>[10];
        int count = await loop.ReadManyAsync(buffer, new CancellationToken(canceled: true), CancellationToken.None);
        Assert.Equal([0L, 1, 2, 3], buffer[..count].Select(static one => one.Offset.Value));
    }

    private static byte[] BuildThreeRecords(long offset)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings { BaseOffset = offset, PartitionLeaderEpoch = 3 });
        for (int i = 0; i < 3; i++) builder.Append(0, null, "v"u8.ToArray());
        return builder.Build();
    }

    private sealed class PickyDeserializer(int[] bad) : IDeserializer<int>
    {
        private readonly ISerde<int> _numbers = new SerdeRegistry().Get<int>();

        public int Decoded { get; private set; }

        public int Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
        {
            int value = _numbers.Deserialize(data, isNull, context);
            if (bad.Contains(value)) throw new FormatException("bad");
            Decoded++;
            return value;
        }
    }
}
