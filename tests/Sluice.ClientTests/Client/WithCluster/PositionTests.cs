using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>Consumers skip no record, and commit none that the application hasn't got.</summary>
public sealed class PositionTests : ClusterTest
{
    private static readonly TopicPartitionOffset Beginning = new(Topic, 0, Offset.Beginning);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Reading_from_a_time_begins_there_however_long_joining_takes()
    {
        DateTimeOffset start = Cluster.Time.GetUtcNow();
        await WriteAsync("first");
        FaultGate gate = Cluster.Faults.On(ApiKey.FindCoordinator).Hold();
        await using var records = Kafka.ConsumeAsync<string>(Topic, "g", start, Token).GetAsyncEnumerator(Token);
        ValueTask<bool> next = records.MoveNextAsync();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token);
        await WriteAsync("second");
        gate.Release();
        await next;
        Assert.Equal("first", records.Current.Value);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Reading_without_a_group_includes_partitions_that_are_added()
    {
        await WriteAsync("old");
        await using KafkaClient kafka = Cluster.CreateClient(static config => config.MetadataMaxAgeMs = 100);
        await using var records = kafka.ConsumeAsync<string>(Topic, null, StartFrom.Beginning, Token).GetAsyncEnumerator(Token);
        await records.MoveNextAsync();
        await Kafka.Admin.CreatePartitionsAsync(Topic, 2, cancellationToken: Token);
        await Kafka.CreateProducer<string, string>().ProduceAsync(new(Topic, null, "new") { Partition = 1 }, Token);
        await records.MoveNextAsync();
        Assert.Equal("new", records.Current.Value);
    }

    /// <summary>Apache Kafka deletes offsets that are not committed again.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_position_is_committed_again_although_it_has_not_changed()
    {
        await WriteAsync("a");
        await using IConsumer<string, string> consumer = Create();
        consumer.Assign(Beginning);
        await ReadOneAsync(consumer);
        await consumer.CommitAsync([new TopicPartitionOffset(Topic, 0, 1, Metadata: "note")], Token);
        consumer.Pause(Partition);
        int commits = Cluster.Faults.Count(ApiKey.OffsetCommit);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(11), Token);
        await consumer.CommitAsync(Token);
        Assert.True(Cluster.Faults.Count(ApiKey.OffsetCommit) > commits);
        Assert.Equal("note", (await consumer.GetCommittedAsync(null, Token))[Partition].Metadata);
    }

    [Fact]
    public async Task A_commit_whose_outcome_is_unknown_can_be_taken_back()
    {
        await WriteAsync("a", "b");
        await using IConsumer<string, string> consumer = Create();
        consumer.Assign(Beginning);
        await ReadOneAsync(consumer);
        await consumer.CommitAsync(Token);
        await ReadOneAsync(consumer);
        FaultGate gate = Cluster.Faults.On(ApiKey.OffsetCommit).Hold();
        using var stop = new CancellationTokenSource();
        Task commit = consumer.CommitAsync(stop.Token);
        await gate.Entered;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => commit);
        gate.Release();
        await Cluster.Group("g").WaitForLagAsync(0, Patience, Token);

        consumer.Seek(new TopicPartitionOffset(Topic, 0, 1));
        await consumer.CommitAsync(Token);

        Assert.Equal(1, await FindCommittedAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_topic_that_was_created_again_is_read_from_its_beginning(bool seeksToOldRecord)
    {
        await WriteAsync("old 0", "old 1");
        await using IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>();
        consumer.Assign(Beginning);
        await ReadOneAsync(consumer);
        await ReadOneAsync(consumer);
        await Kafka.Admin.DeleteTopicAsync(Topic, Token);
        await using KafkaClient other = Cluster.CreateClient();
        foreach (string value in (string[])["new 0", "new 1"]) await other.ProduceAsync(Topic, value, Token);
        await Kafka.CreateProducer<string, string>().ProduceAsync(Topic, null, "new 2", cancellationToken: Token); // refreshes the metadata
        if (seeksToOldRecord) consumer.Seek(new TopicPartitionOffset(Topic, 0, 1));
        Assert.Equal("new 0", await ReadOneAsync(consumer));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Partitions_are_not_read_until_their_callback_has_succeeded(GroupProtocol protocol)
    {
        await WriteAsync("done", "wanted");
        int calls = 0;
        await using IConsumer<string, string> consumer = Create(protocol, new()
        {
            OnAssigned = (self, _, _) =>
            {
                if (++calls == 1) throw new IOException("The database is down.");
                self.Seek(new TopicPartitionOffset(Topic, 0, 1));
                return default;
            },
        });
        consumer.Subscribe(Topic);
        await Assert.ThrowsAsync<IOException>(() => ReadOneAsync(consumer));
        Assert.Equal("wanted", await ReadOneAsync(consumer));
    }

    [Fact]
    public async Task A_commit_leaves_out_the_batch_that_is_being_collected()
    {
        await WriteAsync("a");
        await using IConsumer<string, string> consumer = Create();
        consumer.Assign(Beginning);
        var options = new BatchOptions { MaxRecords = 2, MaxWait = Patience };
        await using var batches = consumer.ConsumeBatchesAsync(options, Token).GetAsyncEnumerator(Token);
        ValueTask<bool> next = batches.MoveNextAsync();
        while (consumer.GetPosition(Partition) != 1) await Task.Yield();
        await consumer.CommitAsync(Token);
        long committed = await FindCommittedAsync();
        await WriteAsync("b");
        await next;
        Assert.Equal(0, committed);
    }

    [Fact]
    public async Task Unsubscribing_within_a_loop_commits_what_was_processed_of_fixed_partitions()
    {
        await WriteAsync("a", "b");
        IConsumer<string, string> consumer = Create();
        consumer.Assign(Beginning);
        await foreach (ConsumeResult<string, string> record in consumer.ConsumeAsync(Token))
        {
            if (record.Value == "a") continue;
            await consumer.UnsubscribeAsync();
            break;
        }
        await consumer.CloseAsync(Token);
        Assert.Equal(1, await FindCommittedAsync());
    }

    [Fact]
    public async Task Pausing_keeps_the_lag_and_counts_no_record_twice()
    {
        await WriteAsync("a", "b", "c");
        await using IConsumer<string, string> consumer = Create();
        consumer.Assign(Beginning);
        await ReadOneAsync(consumer);
        consumer.Pause(Partition);
        Assert.Null(await consumer.ConsumeOneAsync(TimeSpan.Zero, Token));
        Assert.Equal((2, 1), (consumer.GetMetrics()["records-lag-max"], consumer.GetMetrics()["records-consumed-total"]));
    }

    private IConsumer<string, string> Create(GroupProtocol protocol = default, ConsumerOptions<string, string>? options = null) =>
        Kafka.CreateConsumer(
            new() { GroupId = "g", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest, AutoCommitIntervalMs = 3_600_000 },
            options);

    private async Task<long> FindCommittedAsync() => Assert.Single(await Kafka.Admin.ListGroupOffsetsAsync("g", null, Token)).Offset.Value;
}
