using System.Diagnostics;

namespace Sluice.Scenarios.Queues;

/// <summary>The dead-letter topic of a run, and all letters that it has had in its lives.</summary>
internal sealed class LetterTopic(ProcessCluster cluster, int partitions)
{
    public const string Name = "dlq.jobs";

    private int _count;

    /// <summary>The values in the letters, by the positions of their records.</summary>
    public Dictionary<(int Partition, long Offset), long> Letters { get; } = [];

    /// <summary>Its one partition gets letters from its own broker and from another.</summary>
    public async Task CreateAsync()
    {
        await RepeatAsync(() => cluster.Admin.EnsureTopicAsync(Name, 1));
        await RepeatAsync(() => cluster.Admin.EnableDeadLettersAsync(Worker.Name, Name));
    }

    /// <summary>Deleting a topic deletes its letters. So it first takes no more, and is read when all leaders say so.</summary>
    public async Task DeleteAsync()
    {
        var disable = ConfigChange.Set("errors.deadletterqueue.group.enable", "false");
        await RepeatAsync(() => cluster.Admin.AlterConfigAsync(ConfigTarget.Topic(Name), [disable]));
        await WaitUntilHeldAsync("takes no dead letters");
        await ReadAsync();
        await RepeatAsync(async () =>
        {
            AdminResult<string> deleted = (await cluster.Admin.DeleteTopicsAsync([Name]))[0];
            if (deleted.Error?.Code != ErrorCode.UnknownTopicOrPartition) deleted.EnsureSuccess();
        });
        await WaitUntilHeldAsync("does not exist");
    }

    public async Task ReadAsync()
    {
        long end = (await cluster.Admin.ListOffsetsAsync([new TopicPartition(Name, 0)], OffsetSpec.Latest))[0].EnsureSuccess().Offset.Value;
        if (end == 0) return;
        using var limit = new CancellationTokenSource(QueueRun.Patience);
        await using KafkaClient kafka = cluster.Connect();
        await using var consumer = kafka.CreateConsumer<Null, long>(new ConsumerConfig { EnableAutoCommit = false });
        consumer.Assign(new TopicPartitionOffset(Name, 0, 0));
        await foreach (ConsumeResult<Null, long> letter in consumer.ConsumeAsync(limit.Token))
        {
            TopicPartitionOffset origin = ShareDeadLetter.Read(letter.Headers)!.Origin;
            Letters[(origin.Partition, origin.Offset.Value)] = letter.Value;
            _count++;
            if (letter.Offset.Value + 1 >= end) return;
        }
    }

    public override string ToString() => $"{Letters.Count} records have a dead letter, and {_count - Letters.Count} letters are repeated";

    /// <summary>The admin client has short limits, which a busy machine can exceed.</summary>
    private static async Task RepeatAsync(Func<Task> change)
    {
        for (var watch = Stopwatch.StartNew(); ; await Task.Delay(500))
        {
            try
            {
                await change();
                return;
            }
            catch (KafkaException failure) when (watch.Elapsed < QueueRun.Patience)
            {
                Console.WriteLine($"    again, after: {failure.Message}");
            }
        }
    }

    private async Task WaitUntilHeldAsync(string cause)
    {
        using var limit = new CancellationTokenSource(QueueRun.Patience);
        while (true)
        {
            var brokers = await cluster.Admin.DescribeStorageAsync(cluster.Nodes.Select(static node => node.Id), limit.Token);
            IEnumerable<HeldDeadLetters> all = brokers.SelectMany(static broker => broker.Value?.HeldDeadLetters ?? []);
            if (all.Count(held => held.Cause.Contains(cause, StringComparison.Ordinal)) == partitions) return;
            await Task.Delay(500, limit.Token);
        }
    }
}
