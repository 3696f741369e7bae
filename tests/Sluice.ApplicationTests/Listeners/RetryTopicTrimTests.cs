using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>The retry topic has three records, which are nine days, two hours and a minute old.</summary>
public sealed class RetryTopicTrimTests : PartFixture
{
    private const string Own = "orders.g.retry.0ms", Shared = "orders.retry.0ms";

    private RetryTopicTrim Trim => field ??= new(Runtime);

    [Theory]
    [InlineData(Own, 2L, 3, 2)]
    [InlineData(Own, 3L, 1, 1)]
    [InlineData(Own, null, 3, 0)]
    [InlineData(Own, 3L, -1, 0)]
    [InlineData(Shared, 3L, 3, 1)]
    public async Task What_is_handled_and_committed_is_deleted_with_one_request(string topic, long? committed, long handled, long start)
    {
        await FillAsync(topic, "-1");
        OwnedPartition[] partitions = OwnPartition(topic, committed, handled);

        for (int round = 0; round < 2; round++) await Trim.TrimAsync(partitions, Token);

        Assert.Equal((start, Math.Sign(start)), (await FindStartAsync(topic), Cluster.Faults.Count(ApiKey.DeleteRecords)));
        Assert.Empty(Log.All);
    }

    [Fact]
    public async Task A_trim_that_has_failed_is_logged_unless_it_was_cancelled_and_is_repeated()
    {
        await FillAsync(Shared, "-1");
        OwnedPartition[] partitions = OwnPartition(Shared, committed: 2, handled: 2);
        await Trim.TrimAsync(partitions, new CancellationToken(canceled: true));
        Cluster.Faults.On(ApiKey.ListOffsets).FailWith(ErrorCode.TopicAuthorizationFailed);

        for (int round = 0; round < 2; round++) await Trim.TrimAsync(partitions, Token);

        Assert.StartsWith("The listener billing could not delete handled records", Assert.Single(Log.All), StringComparison.Ordinal);
        Assert.Equal(1, await FindStartAsync(Shared));
    }

    [Fact]
    public async Task A_topic_that_the_listener_may_not_see_is_left_alone_without_a_word()
    {
        await PrepareAsync(user: "alice");
        Options.Retry.TopicDelays.Add(TimeSpan.Zero);

        await Trim.TrimAsync(OwnPartition(Own, committed: 2, handled: 2), Token);

        Assert.Equal((0, 0), (Log.All.Count, Cluster.Faults.Count(ApiKey.DeleteRecords)));
    }

    [Fact]
    public async Task An_idle_listener_looks_once_a_minute_and_needs_no_broker_until_it_stops()
    {
        using var stopping = new CancellationTokenSource();
        await Trim.CheckAsync(Token);
        Task running = Trim.RunAsync(stopping.Token);

        Time.Advance(TimeSpan.FromMinutes(1));

        await Until.TrueAsync(() => Pauses.Count > 1 || running.IsCompleted);
        await stopping.CancelAsync();
        await running.WaitAsync(Token);
        Assert.Equal([60, 60], Pauses);
        Assert.Empty(Log.All);
    }

    [Theory]
    [InlineData(Own, "-1", "", false)]
    [InlineData(Own, "-1", "unmanaged", true)]
    [InlineData(Own, "9999999999", "", true)]
    [InlineData(Shared, "-1", "", true)]
    [InlineData(Shared, "-1", "offset", false)]
    [InlineData(Shared, "-1", "one deleted", true)]
    [InlineData(Shared, "-1", "two deleted", false)]
    [InlineData(Shared, "-1", "topic deleted", false)]
    public async Task Old_retries_without_an_offset_stop_a_listener_that_would_not_have_deleted_them(
        string topic, string retentionMs, string change, bool stops)
    {
        await FillAsync(topic, retentionMs);
        Options.DeadLetter.AutoCreate = change != "unmanaged";
        await (change switch
        {
            "offset" => Other.Admin.AlterGroupOffsetsAsync("g", [new(topic, 0, 0)], Token),
            "one deleted" or "two deleted" => Other.Admin.DeleteRecordsAsync([new(topic, 0, change[0] == 'o' ? 1 : 2)], Token),
            "topic deleted" => Other.Admin.DeleteTopicAsync(topic, Token),
            _ => Task.CompletedTask,
        });

        Exception? failure = await Record.ExceptionAsync(() => Trim.CheckAsync(Token));

        Assert.Matches(stops ? $"The group g has no offsets in {topic}," : "^$", failure?.Message ?? "");
    }

    private async Task FillAsync(string topic, string retentionMs)
    {
        await PrepareAsync();
        Options.Retry.TopicDelays.Add(TimeSpan.Zero);
        if (topic == Shared) Options.Retry.TopicFormat = "{topic}.retry.{delay}";
        await Other.Admin.EnsureTopicAsync(topic, 1, -1, new Dictionary<string, string> { ["retention.ms"] = retentionMs }, Token);
        await using IProducer<string, string> producer = Other.CreateProducer<string, string>();
        await producer.ProduceAllAsync(
            from minutes in (int[])[9 * 24 * 60, 120, 1]
            select new ProducerRecord<string, string>(topic, "k", "v") { Timestamp = Time.GetUtcNow().AddMinutes(-minutes) },
            Token);
    }

    private OwnedPartition[] OwnPartition(string topic, long? committed, long handled)
    {
        var partition = new OwnedPartition(new(topic, 0), Runtime.Routes[topic]);
        if (committed is { } offset) partition.Committed = new(topic, 0, offset);
        partition.OnRead(handled);
        return [partition];
    }

    private async Task<long> FindStartAsync(string topic) =>
        (await Other.Admin.ListOffsetsAsync([new(topic, 0)], OffsetSpec.Earliest, cancellationToken: Token))[0].Value!.Offset.Value;
}
