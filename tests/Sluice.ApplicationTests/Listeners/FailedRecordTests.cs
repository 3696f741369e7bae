using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>What listeners do with records that fail.</summary>
public sealed class FailedRecordTests : ListenerFixture, IDeadLetterObserver
{
    private readonly ConcurrentQueue<long> _observed = new();

    [Fact]
    public async Task A_blocked_partition_keeps_its_records_and_starves_no_other()
    {
        Options.MaxInFlight = 20;
        bool isBroken = true;
        await SendAsync(0, 0, 300);
        Listener listener = Listen(value => value == 3 && Volatile.Read(ref isBroken));
        await Until.TrueAsync(async () => await GetCommittedAsync() is { Offset.Value: 3, Metadata: "sluice-blocked:FormatException" });
        await SendAsync(1, 1000, 300);
        await UntilCommittedAsync(300, partition: 1);
        Assert.InRange(listener.Status.InFlight, 1, 40);
        Assert.Equal((297, HealthStatus.Degraded), (listener.Status.Lag, listener.CheckHealth().Status));
        Volatile.Write(ref isBroken, false);
        await Until.TrueAsync(async () => await GetCommittedAsync() is { Offset.Value: 300, Metadata: null or "" });
        Assert.Equal(Enumerable.Range(0, 300).Cast<int?>(), Seen.Where(static value => value < 1000));
        await Until.TrueAsync(() => listener.Status.Processed == 600 && listener.CheckHealth().Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_blocked_key_holds_up_only_itself()
    {
        Options.Ordering = Ordering.PerKey;
        await SendAsync(0, 0, 10);
        Listener listener = Listen(static value => value == 1);
        await Until.TrueAsync(() => Seen.Count >= 8 && listener.Status.Blocked.Count == 1);
        Assert.Equal([0, 2, 3, 4, 5, 7, 8, 9], Seen.Order());
        await UntilCommittedAsync(1);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_record_passes_the_retry_topics_with_its_bytes_and_its_origin()
    {
        Options.Retry.WhenExhausted = ExhaustedAction.DeadLetter;
        Options.Retry.TopicDelays.Add(TimeSpan.Zero);
        Options.Retry.TopicDelays.Add(TimeSpan.FromMilliseconds(300));
        await SendAsync(1, 0, 4);
        List<(int Attempt, string Topic, DateTimeOffset At)> calls = [];
        Listen((values, context) =>
        {
            if (values[0] != 2) return;
            calls.Add((context.Attempt, context.Topic, Cluster.Time.GetUtcNow()));
            throw new FormatException("bad");
        });
        await Until.TrueAsync(() => !_observed.IsEmpty);
        Assert.Equal([(1, "t"), (2, "t"), (3, "t"), (4, "t.g.retry.0ms"), (5, "t.g.retry.300ms")], calls.Select(c => (c.Attempt, c.Topic)));
        Assert.True(calls[4].At - calls[3].At > TimeSpan.FromMilliseconds(200));
        var dead = Assert.Single(await Cluster.Topic("t.g.DLT").ReadAsync<int>());
        Assert.Equal(("k2", 2), (dead.Key, dead.Value));
        Assert.Equal(
            ["t", "1", "2", "5", "bad", null],
            "original-topic original-partition original-offset attempt error-message retry-due".Split(' ')
                .Select(name => dead.Headers.GetString($"sluice-{name}")));
        Assert.Equal(2, (await Client.Admin.DescribeTopicAsync("t.g.DLT")).Partitions.Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_poison_record_blocks_until_the_dead_letter_topic_takes_it()
    {
        (Options.Retry.WhenExhausted, Options.DeadLetter.HeaderStyle) = (ExhaustedAction.DeadLetter, HeaderStyle.SpringKafka);
        await SendAsync(0, 0);
        await Client.CreateProducer<string, string>().ProduceAllAsync(
            [new("t", "k", "no number") { Partition = 0 }, new("t", "k", null) { Partition = 0 }]);
        Cluster.Faults.On(ApiKey.Produce).ForTopic("t.g.DLT").Times(int.MaxValue).FailWith(ErrorCode.InvalidRecord);
        Listen();
        await Until.TrueAsync(async () => await GetCommittedAsync() is { Offset.Value: 1, Metadata.Length: > 0 });
        Cluster.Faults.Clear();
        await UntilCommittedAsync(3);
        Assert.Equal([0, null], Seen);
        var dead = Assert.Single(await Cluster.Topic("t.g.DLT").ReadAsync<string>());
        Assert.Equal(("no number", "\0\0\0\0\0\0\0\u0001"), (dead.Value, dead.Headers.GetString("kafka_dlt-original-offset")));
    }

    [Fact]
    public async Task A_batch_spans_partitions_and_loses_only_its_bad_record()
    {
        Options.Batch = new BatchOptions { MaxRecords = 21, MaxWait = TimeSpan.FromHours(1) };
        Options.Retry.WhenExhausted = ExhaustedAction.DeadLetter;
        await SendAsync(0, 0, 20);
        await SendAsync(1, 20);
        List<int> sizes = [];
        Listener listener = Listen((values, context) =>
        {
            sizes.Add(values.Length);
            if (values.Contains(13)) context.DeadLetter("unlucky");
            else Array.ForEach(values, Seen.Enqueue);
        });
        await Until.TrueAsync(() => listener.Status.Processed == 20);
        Assert.Equal((21, 13, 20), (sizes[0], Assert.Single(_observed), Seen.Distinct().Count()));
        Assert.Equal(13, Assert.Single(await Cluster.Topic("t.g.DLT").ReadAsync<int>()).Value);
    }

    [Fact]
    public async Task Replays_for_other_groups_are_passed_even_if_unreadable_and_lend_no_other_record_their_bytes()
    {
        (Options.Retry.InPlaceAttempts, Options.Retry.WhenExhausted) = (1, ExhaustedAction.DeadLetter);
        await Client.Admin.EnsureTopicAsync("t.g.DLT", 1);
        var replay = new Headers { { "sluice-replayed-from", "t.other.DLT/0/0" }, { "sluice-replayed-for", "t/other" } };
        await Client.CreateProducer<string, string>().ProduceAllAsync(
            from value in (string[])["them", "ours", "no number"]
            select new ProducerRecord<string, string>("t", "k", value) { Partition = 0, Headers = value == "ours" ? null : replay });

        Listener listener = Listen(static _ => true);

        await UntilCommittedAsync(3);
        Assert.Equal(["ours"], (await Cluster.Topic("t.g.DLT").ReadAsync<string>()).Select(static letter => letter.Value));
        Assert.Equal((2, 1), (listener.Status.Skipped, listener.Status.Failed));
    }

    [Theory]
    [InlineData(AckMode.OnSuccess, 1)]
    [InlineData(AckMode.OnReceive, 2)]
    public async Task A_record_that_stops_the_host_is_committed_only_on_receive(AckMode mode, int committed)
    {
        (Options.AckMode, Options.Retry.WhenExhausted, Options.Retry.ShouldRetry) = (mode, ExhaustedAction.StopHost, static _ => false);
        await SendAsync(0, 0, 3);
        Listener listener = Listen(static value => value == 1);
        await Until.TrueAsync(() => HostStop.Task.IsCompleted);
        await UntilCommittedAsync(committed);
        Assert.Equal((1, 1), (listener.Status.Processed, listener.Status.Failed));
    }

    [Fact]
    public async Task A_handler_that_takes_too_long_is_canceled_and_can_be_skipped()
    {
        (Options.HandlerTimeout, Options.Retry.WhenExhausted) = (TimeSpan.FromMilliseconds(5), ExhaustedAction.Skip);
        await SendAsync(0, 0);
        Listener listener = Listen(static (_, _, token) => Task.Delay(Timeout.Infinite, token));
        await UntilCommittedAsync(1);
        Assert.IsType<TimeoutException>(listener.Status.LastError);
    }

    ValueTask IDeadLetterObserver.OnDeadLetterAsync(
        RawRecord record, Exception cause, MessageContext context, CancellationToken cancellationToken)
    {
        _observed.Enqueue(context.Offset);
        throw new InvalidOperationException("This must change nothing.");
    }
}
