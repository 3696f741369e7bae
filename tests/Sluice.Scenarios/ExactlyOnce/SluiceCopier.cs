using System.Globalization;

namespace Sluice.Scenarios.ExactlyOnce;

/// <summary>A process that does the same as <c>Copier.java</c> with Sluice's client.</summary>
internal static class SluiceCopier
{
    private const int Partitions = PipelineRun.Partitions;

    /// <summary>Copies records until the producer fails, usually because it is fenced.</summary>
    public static async Task<int> RunAsync(string servers, int stage, string id)
    {
        var reading = new ConsumerConfig { GroupId = $"stage-{stage}", AutoOffsetReset = AutoOffsetReset.Earliest };
        reading.GroupProtocol = stage == 1 ? GroupProtocol.Classic : GroupProtocol.Consumer;
        if (stage == 1) (reading.SessionTimeoutMs, reading.HeartbeatIntervalMs) = (3_000, 500);
        var writing = new ProducerConfig { TransactionalId = id, TransactionTimeoutMs = 6_000 };
        await using var kafka = new KafkaClient(servers);
        await using var processor = kafka.CreateTransactionalProcessor<string, string, string, string>(reading, writing);
        try
        {
            await processor.RunAsync([$"records-{stage - 1}"], async (batch, transaction, token) =>
            {
                foreach (ConsumeResult<string, string> record in batch) await transaction.EnqueueAsync(Transform(record, stage), token);
                await Task.Delay(10, token); // lets the records leave
                Console.WriteLine("open");
            }, new BatchOptions { MaxRecords = 250 });
        }
        catch (KafkaException failure)
        {
            await Console.Error.WriteLineAsync($"ends: {failure.GetType().Name}: {failure.Message}");
        }
        return 1;
    }

    private static ProducerRecord<string, string> Transform(ConsumeResult<string, string> record, int stage)
    {
        int number = int.Parse(record.Key!, CultureInfo.InvariantCulture);
        int partition = number / (stage == 1 ? Partitions : Partitions * Partitions) % Partitions;
        return new($"records-{stage}", record.Key, $"{record.Value}>{stage}") { Partition = partition };
    }
}
