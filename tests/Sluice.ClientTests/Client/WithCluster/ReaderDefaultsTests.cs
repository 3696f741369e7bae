using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Sluice.Protocol;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>Where a consumer starts and what it sees if nothing is set, and how losses are told.</summary>
public sealed class ReaderDefaultsTests : ClusterTest
{
    [Fact]
    public async Task A_new_group_starts_at_the_beginning_and_sees_only_committed_records()
    {
        await using var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });
        await using (var aborted = await producer.BeginTransactionAsync(Token)) await aborted.ProduceAsync(Topic, null, "no", null, Token);
        await WriteAsync("yes");

        Assert.Equal("yes", (await Kafka.ConsumeAsync<string>(Topic, "g", cancellationToken: Token).FirstAsync(Token)).Value);
    }

    [Theory]
    [InlineData(null, null, false, 1, 3, 2)] // overtaken
    [InlineData("g", null, true, 2, 3, 1)]
    [InlineData("g", AutoOffsetReset.Latest, false, 1, 5, 4)]
    [InlineData(null, null, false, 9, 5, 0)] // beyond the end
    [InlineData("g", null, false, 9, 3, 0)]
    [InlineData(null, null, false, -1, 5, 0)] // without a position
    [InlineData("g", null, true, -1, 5, 0)]
    [InlineData("g", null, false, -1, 3, 0)]
    public async Task A_consumer_skips_no_record_unasked_and_tells_what_it_has_missed(
        string? group, AutoOffsetReset? reset, bool startsAtEnd, long position, long expected, long missed)
    {
        await WriteAsync("0", "1", "2", "3", "4");
        await Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset(Topic, 0, 3)], Token);
        using var log = new RecordedLog(LogLevel.Error);
        await using KafkaClient kafka = CreateClient(log);
        ConcurrentQueue<(TopicPartitionOffset, long)> told = [];
        await using var consumer = kafka.CreateConsumer<string, string>(
            new() { GroupId = group, AutoOffsetReset = reset },
            new() { From = startsAtEnd ? StartFrom.End : StartFrom.Committed, OnMissed = (first, count) => told.Enqueue((first, count)) });

        consumer.Assign(new TopicPartitionOffset(Topic, 0, position < 0 ? Offset.Stored : new Offset(position)));
        while (consumer.GetProgress(Partition)!.Value.End == Offset.Unset) await Task.Delay(1, Token);

        Assert.Equal((expected, missed), (consumer.GetPosition(Partition).Value, kafka.Status.MissedOffsets));
        Assert.Equal(missed > 0 ? [(new TopicPartitionOffset(Topic, 0, position), missed)] : [], told);
        Assert.Equal(told.Count, log.Lines.Count);
        Assert.All(log.Lines, line => Assert.Contains($"offsets {position} to {position + missed - 1},", line, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_reader_creates_no_topic_and_reads_all_of_one_that_appears_even_if_it_wants_only_new_records()
    {
        await using var consumer = Kafka.CreateConsumer<string, string>(
            new() { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Latest }, new() { JoinsOnSubscribe = true });
        consumer.Subscribe("later");
        await using var assigned = Kafka.CreateConsumer<string, string>();
        assigned.Assign(new TopicPartitionOffset("never", 0, Offset.Beginning));
        while (Kafka.Status.MissingTopics is not ["later"]) await Task.Delay(1, Token);

        await Kafka.ProduceAsync("later", "first", Token); // the consumer takes its partition only when it is asked for a record

        Assert.Equal("first", await ReadOneAsync(consumer));
        while (Kafka.Status.MissingTopics.Count > 0) await Task.Delay(1, Token);
        Assert.DoesNotContain("never", await Kafka.Admin.ListTopicsAsync(cancellationToken: Token));
    }

    [Theory]
    [InlineData("after the offsets", "a a b")]
    [InlineData("after the list of offsets", "a a b")]
    [InlineData("before the offsets", "a b a b")]
    [InlineData("and repeated", "a b")]
    [InlineData("and skipped", "a b")]
    public async Task No_commit_passes_a_batch_whose_transaction_was_aborted(string when, string expected)
    {
        await WriteAsync("a", "b");
        await using var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });
        await using var consumer = Kafka.CreateConsumer<string, string>(new() { GroupId = "g", EnableAutoCommit = false });
        consumer.Subscribe(Topic);
        List<string?> seen = [];
        await foreach (var batch in consumer.ConsumeBatchesAsync(new BatchOptions { MaxRecords = 1 }, Token))
        {
            seen.Add(batch[0].Value);
            if (seen.Count == 1)
            {
                await using (var aborted = await producer.BeginTransactionAsync(Token))
                {
                    await aborted.EnqueueAsync("out", null, "aborted", Token);
                    if (when == "after the list of offsets") await aborted.SendOffsetsAsync(batch.Offsets, consumer.Group, Token);
                    else if (when != "before the offsets") await aborted.SendOffsetsAsync(batch, Token);
                }
                if (when == "and skipped") await batch.CommitAsync(Token);
                if (when != "and repeated") continue;
            }
            await using var transaction = await producer.BeginTransactionAsync(Token);
            if (await Record.ExceptionAsync(() => transaction.SendOffsetsAsync(batch, Token)) is { } refusal)
            {
                Assert.Equal("SLU2028", Assert.IsType<KafkaException>(refusal.InnerException).Error.Id);
                continue;
            }
            await transaction.CommitAsync(Token);
            if (batch[0].Value == "b") break;
        }
        Assert.Equal(expected, string.Join(' ', seen));
    }

    [Theory]
    [InlineData("after the offsets", "a a b")]
    [InlineData("before the offsets", "a b a b")]
    [InlineData("and repeated", "a b")]
    [InlineData("and skipped", "a b")]
    public async Task No_commit_of_computed_offsets_passes_a_record_whose_transaction_was_aborted(string when, string expected)
    {
        await WriteAsync("a", "b");
        await using var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });
        await using var consumer = Kafka.CreateConsumer<string, string>(new() { GroupId = "g", EnableAutoCommit = false });
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Stored));
        Assert.Equal(new ConsumerGroupMetadata("g"), consumer.Group);
        List<string?> seen = [];
        await foreach (var record in consumer.ConsumeAsync(Token))
        {
            seen.Add(record.Value);
            TopicPartitionOffset[] next = [new(Topic, 0, record.Offset + 1)];
            if (seen.Count == 1)
            {
                await using (var aborted = await producer.BeginTransactionAsync(Token))
                {
                    await aborted.EnqueueAsync("out", null, "aborted", Token);
                    if (when != "before the offsets") await aborted.SendOffsetsAsync(next, consumer.Group, Token);
                }
                if (when == "and skipped") await consumer.CommitAsync(record, Token);
                if (when != "and repeated") continue;
            }
            await using var transaction = await producer.BeginTransactionAsync(Token);
            if (await Record.ExceptionAsync(() => transaction.SendOffsetsAsync(next, consumer.Group, Token)) is { } refusal)
            {
                Assert.Equal("SLU2028", Assert.IsType<KafkaException>(refusal.InnerException).Error.Id);
                continue;
            }
            await transaction.CommitAsync(Token);
            if (record.Value == "b") break;
        }
        Assert.Equal(expected, string.Join(' ', seen));
    }

    [Theory]
    [InlineData("first-partitions=1", 1, "first-partitions=1")]
    [InlineData("first-partitions=2", 0, "first-partitions=2")]
    [InlineData(null, 0, "first-partitions=2")]
    public async Task A_group_that_starts_at_the_end_reads_all_of_a_partition_that_is_younger_than_the_group(
        string? note, int expected, string nextNote)
    {
        TopicPartition second = new("two", 1);
        await Kafka.Admin.CreateTopicAsync("two", 2, cancellationToken: Token);
        await using var producer = Kafka.CreateProducer<string, string>();
        await producer.ProduceAsync(new ProducerRecord<string, string>("two", null, "a") { Partition = 1 }, Token);
        await using var consumer = Kafka.CreateConsumer<string, string>(
            new() { GroupId = "g", EnableAutoCommit = false },
            new() { From = StartFrom.End, Assignor = new FixedAssignor(second) }); // the note is in the partition of another member
        await consumer.CommitAsync([new TopicPartitionOffset("two", 0, 0, Metadata: note)], Token);

        consumer.Subscribe("two");
        int read = 0;
        while (consumer.GetProgress(second)?.IsAtEnd != true)
            read += await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(1), Token) is null ? 0 : 1;
        await consumer.CommitAsync(Token);

        TopicPartitionOffset start = (await consumer.GetCommittedAsync([second], Token))[second];
        Assert.Equal((expected, nextNote), (read, start.Metadata));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    [Trait("Category", "Slow")]
    public async Task A_pattern_that_wants_only_new_records_reads_all_of_a_topic_that_appears(GroupProtocol protocol)
    {
        await WriteAsync("old");
        await using var consumer = Kafka.CreateConsumer<string, string>(
            new() { GroupId = "g", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Latest, MetadataMaxAgeMs = 50 });
        consumer.SubscribePattern("orders.*");
        while (consumer.GetProgress(Partition)?.IsAtEnd != true)
            Assert.Null(await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(1), Token));

        await Kafka.ProduceAsync("orders-later", "first", Token);

        Assert.Equal("first", await ReadOneAsync(consumer));
    }

    [Fact]
    public async Task The_failure_of_a_discarded_task_is_an_error_in_the_log_and_that_of_an_awaited_one_is_not()
    {
        using var log = new RecordedLog(LogLevel.Error);
        await using KafkaClient kafka = CreateClient(log);
        var producer = kafka.CreateProducer<string, string>();
        Cluster.Faults.On(ApiKey.Produce).Times(int.MaxValue).FailWith(ErrorCode.InvalidRecord);

#pragma warning disable CA2012 // The test is about that mistake.
        _ = producer.ProduceAsync(Topic, null, "waits for its topic", null, Token);
        await Assert.ThrowsAsync<ProduceException>(async () => await producer.ProduceAsync(Topic, null, "awaited", null, Token));
        _ = producer.ProduceAsync(Topic, null, "fits at once", null, Token);
#pragma warning restore CA2012
        await producer.CloseAsync(Token);

        while (kafka.Status.UndeliveredRecords < 2 || log.Lines.IsEmpty) await Task.Delay(1, Token);
        Assert.StartsWith("SLU2017 Records for orders were not delivered", Assert.Single(log.Lines), StringComparison.Ordinal);
        Assert.Equal(2, kafka.Status.UndeliveredRecords);
    }

    [Fact]
    public async Task A_failure_that_nobody_awaits_is_an_error_in_the_log_before_any_flush()
    {
        using var log = new RecordedLog(LogLevel.Error);
        await using KafkaClient kafka = CreateClient(log);
        var producer = kafka.CreateProducer<string, string>();
        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);

        await producer.EnqueueAsync(new ProducerRecord<string, string>(Topic, null, "lost"), cancellationToken: Token);
        while (log.Lines.IsEmpty) await Task.Delay(1, Token);

        Assert.StartsWith("SLU2017 Records for orders were not delivered", Assert.Single(log.Lines), StringComparison.Ordinal);
        Assert.Equal((1, true), (kafka.Status.UndeliveredRecords, kafka.Status.LastLoss is not null));
        await Assert.ThrowsAsync<DeliveryFailedException>(() => producer.FlushAsync(Token));
    }

    private KafkaClient CreateClient(ILoggerFactory log)
    {
        KafkaClientOptions options = Cluster.CreateClientOptions();
        options.LoggerFactory = log;
        return new KafkaClient(new ClientConfig { BootstrapServers = Cluster.BootstrapServers }, options);
    }

    private sealed class FixedAssignor(TopicPartition only) : IPartitionAssignor
    {
        public string Name => "fixed";

        public ReadOnlyMemory<byte> GetUserData() => default;

        public IReadOnlyDictionary<string, AssignorResult> Assign(
            IReadOnlyList<AssignorMember> members, IReadOnlyDictionary<string, int> partitionCounts) =>
            members.ToDictionary(static member => member.MemberId, _ => new AssignorResult([only]));

        public void OnAssignment(AssignorResult assignment)
        {
        }
    }
}
