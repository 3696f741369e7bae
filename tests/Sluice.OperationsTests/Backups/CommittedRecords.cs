using Xunit;

namespace Sluice.OperationsTests.Backups;

/// <summary>Reads what a consumer with <c>read_committed</c> sees.</summary>
internal static class CommittedRecords
{
    /// <summary>Reads a partition up to a record that it adds. So it ends only if no transaction hangs there.</summary>
    public static async Task<List<(long Offset, string? Value)>> ReadAsync(KafkaClient client, string topic)
    {
        await client.ProduceAsync(topic, "end", "end");
        await using var consumer =
            client.CreateConsumer<string, string>(new ConsumerConfig { IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign([new TopicPartitionOffset(topic, 0, Offset.Beginning)]);
        List<(long Offset, string? Value)> records = [];
        while (records is not [.., (_, "end")])
        {
            var record = Assert.NotNull(await consumer.ConsumeOneAsync(SluiceProgram.Patience));
            records.Add((record.Offset.Value, record.Value));
        }
        return records;
    }
}
