using System.Collections.Concurrent;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class ShareConsumerTests : ClusterTest
{
    private const string Group = "workers";

    private readonly ConcurrentQueue<AcknowledgeResult> _results = new();

    [Fact]
    public async Task Only_the_first_acknowledgement_counts_and_only_a_released_record_comes_again()
    {
        await WriteAsync("a", "b", "c");
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        List<ShareRecord<string, string>> records = await TakeAsync(consumer, 3);
        records[0].Accept();
        records[0].Release();
        records[0].Renew();
        records[1].Reject();
        records[2].Release();
        await consumer.FlushAcksAsync(Token);
        Assert.Equal([AcknowledgeType.Accept, AcknowledgeType.Reject, AcknowledgeType.Release], _results.Select(static one => one.Type));
        ShareRecord<string, string> again = (await TakeAsync(consumer))[0];
        Assert.Equal(("c", 2), (again.Value, again.DeliveryCount));
        again.Accept();
        await Cluster.Group(Group).WaitForLagAsync(0, Patience, Token);
        await Cluster.Group(Group).WaitForMembersAsync(1, Patience, Token);
    }

    [Fact]
    public async Task A_loop_accepts_what_it_has_passed_and_closing_gives_the_rest_back()
    {
        await WriteAsync("a", "b", "c");
        var first = await JoinAsync<string>(new() { ShareAcknowledgementMode = ShareAcknowledgementMode.Implicit });
        await foreach (ShareRecord<string, string> record in first.ConsumeAsync(Token))
        {
            if (record.Value == "b") break;
        }
        await first.DisposeAsync();
        Assert.Empty((await Kafka.Admin.DescribeGroupAsync(Group, Token)).Members);
        Assert.Equal(["b", "c"], (await TakeAsync(await JoinAsync<string>(), 2)).Select(static one => one.Value).Order());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_record_that_cant_be_read_is_released_or_handed_over_with_its_failure()
    {
        await WriteAsync("no number");
        IShareConsumer<string, int> strict = await JoinAsync<int>();
        await Assert.ThrowsAsync<DeserializationException>(() => TakeAsync(strict));
        await strict.DisposeAsync();
        var lenient = Kafka.CreateShareConsumer<string, int>(new() { GroupId = Group }, new() { ReturnsUndecodable = true });
        lenient.Subscribe(Topic);
        ShareRecord<string, int> record = (await TakeAsync(lenient))[0];
        Assert.Equal("no number"u8.ToArray(), record.Failure!.Record.Value);
        Assert.Equal(2, record.DeliveryCount);
    }

    [Fact]
    public async Task Renewed_and_unread_records_keep_their_locks_and_a_late_acknowledgement_fails_alone()
    {
        await WriteBatchAsync("late", "renewed", "unread");
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        List<ShareRecord<string, string>> records = await TakeAsync(consumer, 2);
        for (int i = 0; i < 4; i++)
        {
            await Cluster.AdvanceAsync(consumer.LockDuration!.Value * 0.26, Token);
            records[1].Renew();
            await consumer.FlushAcksAsync(Token);
        }
        records.AddRange(await TakeAsync(consumer));
        Assert.Equal(("unread", 1), (records[2].Value, records[2].DeliveryCount));
        records.ForEach(static one => one.Accept());
        ConsumeException thrown = await Assert.ThrowsAsync<ConsumeException>(() => consumer.FlushAcksAsync(Token));
        Assert.Equal(ErrorCode.InvalidRecordState, thrown.Error.Code);
        Assert.Equal(0, Assert.Single(_results, static one => one.Error is not null).LastOffset);
    }

    [Fact]
    public async Task After_a_lost_connection_the_acknowledgement_fails_and_unread_records_are_fetched_again()
    {
        await WriteBatchAsync("a", "b");
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        Cluster.Faults.On(ApiKey.ShareAcknowledge).DropConnection();
        (await TakeAsync(consumer))[0].Accept();
        await Assert.ThrowsAsync<ConsumeException>(() => consumer.FlushAcksAsync(Token));
        Assert.Equal([2, 2], (await TakeAsync(consumer, 2)).Select(static one => one.DeliveryCount));
    }

    [Fact]
    public async Task A_refused_request_of_acknowledgements_gives_its_advice_once()
    {
        await WriteAsync("a");
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        Cluster.Faults.On(ApiKey.ShareAcknowledge).FailWith(ErrorCode.GroupAuthorizationFailed);
        (await TakeAsync(consumer))[0].Accept();
        ConsumeException failure = await Assert.ThrowsAsync<ConsumeException>(() => consumer.FlushAcksAsync(Token));
        Assert.Equal(1, failure.Message.AsSpan().Count("Grant Read"));
    }

    [Fact]
    public async Task With_a_record_limit_two_members_share_one_batch()
    {
        await WriteBatchAsync("a", "b");
        foreach (string expected in (string[])["a", "b"])
        {
            var consumer = await JoinAsync<string>(new() { ShareAcquireMode = ShareAcquireMode.RecordLimit });
            ShareRecord<string, string> record = (await TakeAsync(consumer))[0];
            Assert.Equal((expected, 1), (record.Value, record.DeliveryCount));
        }
    }

    [Fact]
    public async Task A_refusal_ends_the_loop_and_the_next_loop_goes_on_through_lost_sessions()
    {
        await WriteAsync("a");
        Cluster.Faults.On(ApiKey.ShareGroupHeartbeat).FailWith(ErrorCode.GroupMaxSizeReached);
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        FaultGate fetch = Cluster.Faults.On(ApiKey.ShareFetch).Hold();
        Assert.Equal("SLU3020", (await Assert.ThrowsAsync<KafkaException>(() => TakeAsync(consumer))).Error.Id);
        Cluster.Faults.Clear();
        fetch.Release();
        Cluster.Faults.On(ApiKey.ShareGroupHeartbeat).FailWith(ErrorCode.UnknownMemberId);
        Cluster.Faults.On(ApiKey.ShareFetch).FailWith(ErrorCode.ShareSessionNotFound);
        Assert.Equal("a", (await TakeAsync(consumer))[0].Value);
    }

    [Fact]
    public async Task A_consumer_that_nobody_asks_leaves_its_group_until_it_is_asked_again()
    {
        await WriteAsync("a");
        IShareConsumer<string, string> consumer = await JoinAsync<string>(new() { MaxPollIntervalMs = 1_000 });
        (await TakeAsync(consumer))[0].Accept();
        await consumer.FlushAcksAsync(Token);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(7), Token);
        await Cluster.Group(Group).WaitForMembersAsync(0, Patience, Token);
        await WriteAsync("b");
        Assert.Equal("b", (await TakeAsync(consumer))[0].Value);
    }

    [Fact]
    public async Task Only_one_loop_reads_and_it_ends_with_the_client()
    {
        IShareConsumer<string, string> consumer = await JoinAsync<string>();
        ValueTask<int> loop = consumer.ConsumeBatchesAsync(Token).CountAsync(Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => TakeAsync(consumer));
        await Kafka.DisposeAsync();
        Assert.Equal(0, await loop);
    }

    private async Task WriteBatchAsync(params string[] values)
    {
        await using IProducer<string, string> producer = Kafka.CreateProducer<string, string>(new() { LingerMs = 60_000 });
        foreach (string value in values) await producer.EnqueueAsync(Topic, "key", value, cancellationToken: Token);
    }

    private async Task<IShareConsumer<string, T>> JoinAsync<T>(ShareConsumerConfig? config = null)
    {
        ConfigChange[] changes = [ConfigChange.Set("share.auto.offset.reset", "earliest")];
        await Kafka.Admin.AlterConfigAsync(ConfigTarget.Group(Group), changes, cancellationToken: Token);
        config ??= new ShareConsumerConfig();
        config.GroupId = Group;
        config.ShareAcknowledgementMode ??= ShareAcknowledgementMode.Explicit;
        var consumer = Kafka.CreateShareConsumer<string, T>(
            config, new() { OnAcknowledged = all => all.ToList().ForEach(_results.Enqueue) });
        consumer.Subscribe(Topic);
        return consumer;
    }

    private static async Task<List<ShareRecord<string, T>>> TakeAsync<T>(IShareConsumer<string, T> consumer, int count = 1)
    {
        List<ShareRecord<string, T>> records = [];
        while (records.Count < count)
        {
            IReadOnlyList<ShareRecord<string, T>> more = await consumer.ConsumeManyAsync(count - records.Count, Patience, Token);
            Assert.NotEmpty(more);
            records.AddRange(more);
        }
        return records;
    }
}
