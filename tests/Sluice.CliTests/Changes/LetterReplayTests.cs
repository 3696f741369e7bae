using Sluice.Operations.DeadLetters;
using Sluice.Operations.Records.Writing;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>The limits of a replay, and what it does if something else happens meanwhile. The letters go back to the topic t.</summary>
public sealed class LetterReplayTests : ChangeRig
{
    private const string Letters = "letters";

    /// <summary>What was sent is noted even after a stop.</summary>
    public LetterReplayTests() => Unstoppable.AddRange(
        nameof(IAdminClient.ListGroupOffsetsAsync), nameof(IAdminClient.ListOffsetsAsync), nameof(IAdminClient.DescribeNamedConfigsAsync),
        nameof(IAdminClient.AlterGroupOffsetsAsync), nameof(IAdminClient.KeepGroupOffsetsAsync));

    [Fact]
    public async Task Chosen_letters_may_fill_the_limit_of_bytes_but_not_exceed_it()
    {
        await WriteAsync(((int[])[500, 500, 2, 1000, 1001]).Select(static bytes => Letter(new string('x', bytes - "t".Length))));

        Assert.Equal((1000, 1000), ((await ChooseAsync([0, 1], maxBytes: 1000)).Bytes, (await ChooseAsync([3], maxBytes: 1000)).Bytes));
        await FailAsync("Nothing was sent. The records have more than", () => ChooseAsync([0, 1, 2], maxBytes: 1000));
        await FailAsync("Nothing was sent. The record 0/4 cannot be replayed. It has more than", () => ChooseAsync([4], maxBytes: 1000));
    }

    [Fact]
    public async Task A_batch_ends_at_four_MiB_and_no_later_partition_overtakes_its_rest()
    {
        string large = new('x', (512 << 10) - "t".Length);
        await WriteAsync([.. Enumerable.Repeat(Letter(large), 8), Letter("a"), Letter("b", partition: 1)]);

        LetterReplay batch = await PlanWaitingAsync(new() { [0] = 9, [1] = 1 });

        Assert.Equal((8, 4 << 20, null), (batch.Records.Count, batch.Bytes, batch.Obstacle));
    }

    [Fact]
    public async Task Only_letters_before_the_ends_that_the_user_has_seen_are_sent()
    {
        await WriteAsync(Letter("a"), Letter("b"), Letter("c", partition: 1));

        Assert.Equal(0, (await ApplyAsync(await PlanWaitingAsync(new() { [0] = 0 }))).SentCount);
        Assert.Equal(0, Cluster.Faults.Count(ApiKey.OffsetCommit));
        LetterReplay batch = await ApplyAsync(await PlanWaitingAsync(new() { [0] = 1, [1] = 7 }));

        Assert.Equal((2, false, "a c", "1 1"), (batch.SentCount, batch.HasMetAnother, await ReadSentAsync(), await ReadProgressAsync()));
    }

    [Fact]
    public async Task No_more_letters_go_out_of_turn_than_a_commit_can_list_and_the_first_still_goes_then()
    {
        await WriteAsync([.. Enumerable.Repeat(Letter("a"), ReplayProgress.MaxSent + 2), Letter("b", partition: 1)]);
        await ApplyAsync(await ChooseAsync(Enumerable.Range(1, ReplayProgress.MaxSent)));

        await FailAsync("Nothing was sent. Only 200 records", (await ChooseAsync([ReplayProgress.MaxSent + 1])).ApplyAsync);
        await ApplyAsync(await PlanWaitingAsync(new() { [0] = 1, [1] = 1 }));

        Assert.Equal("201 1", await ReadProgressAsync());
    }

    [Fact]
    public async Task A_plan_sends_nothing_after_another_replay_or_in_another_topic()
    {
        await WriteAsync(Letter("a"), Letter("b"));
        (LetterReplay overtaken, LetterReplay outdated) = (await ChooseAsync([0, 1]), await ChooseAsync([0]));
        await ApplyAsync(await ChooseAsync([1]));

        await FailAsync("These letters were sent again already, so their records would arrive once more: 0/1.", overtaken.ApplyAsync);
        await ReplaceAsync(Letters);
        await RefuseAsync("Another topic has got the name", outdated.ApplyAsync);

        Assert.Equal("b", await ReadSentAsync());
    }

    [Fact]
    public async Task Letters_that_could_not_be_noted_still_wait_and_the_next_replay_warns_of_them()
    {
        await WriteAsync(Letter("a"));
        Cluster.Faults.On(ApiKey.OffsetCommit).Skip(1).FailWith(ErrorCode.GroupAuthorizationFailed);

        Exception failure = await FailAsync("1 of the records have arrived, although", (await ChooseAsync([0])).ApplyAsync);
        await PlanWaitingAsync(new() { [0] = 1 });

        Assert.Equal(ErrorCode.GroupAuthorizationFailed, Assert.IsType<KafkaException>(failure.InnerException).Error.Code);
        Assert.Equal(["Another replay of \"letters\" is under way, or was interrupted. Its letters may arrive twice."], Warnings);
    }

    [Fact]
    public async Task A_refused_letter_keeps_the_reason_of_the_broker()
    {
        await WriteAsync(Letter("a"));
        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.TopicAuthorizationFailed);

        Exception failure = await FailAsync("0 of 1 letter were sent. These were not: 0/0.\n", (await ChooseAsync([0])).ApplyAsync);

        Assert.True(failure.InnerException is KafkaException { Error.IsAuthorizationFailure: true });
        Assert.Equal("0 0", await ReadProgressAsync());
    }

    [Theory]
    [InlineData(61_000, true), InlineData(60_000, false)]
    public async Task A_record_that_is_newer_than_its_letter_goes_only_if_it_is_chosen(int laterMs, bool isDoubtful)
    {
        DateTimeOffset now = Cluster.Time.GetUtcNow();
        await WriteAsync(
            new("t", null, "job") { Partition = 0, Timestamp = now },
            OfShareGroup(copy: null) with { Timestamp = now.AddMilliseconds(-laterMs) });

        LetterReplay inTurn = await PlanWaitingAsync(new() { [0] = 1 }), chosen = await ChooseAsync([0]);

        Assert.Equal((isDoubtful, isDoubtful), (inTurn.Records is [], inTurn.Obstacle is not null));
        Assert.Equal("job"u8.ToArray(), Assert.Single(chosen.Records).Value);
        Assert.Equal(isDoubtful ? ["The record of 0/0 is newer than its letter, so it may be another one."] : [], Warnings);
    }

    [Fact]
    public async Task Up_to_five_chosen_letters_that_lack_their_headers_are_named()
    {
        const string Several = "Some records go without their headers";
        await WriteAsync(Enumerable.Repeat(OfShareGroup("copy"), 6));

        await ChooseAsync(Enumerable.Range(0, 5));
        await ChooseAsync(Enumerable.Range(0, 6));
        await PlanWaitingAsync(new() { [0] = 1 });
        await (await BeginAsync()).PlanAsync(1);

        Assert.Equal(
            [.. from at in Enumerable.Range(0, 5) select $"The record of 0/{at} goes without its headers", Several, Several, Several],
            Warnings.Select(static text => text.Split(',')[0]));
    }

    [Fact]
    public async Task A_replay_of_several_batches_sends_as_many_letters_as_were_asked_for_and_ends_between_two_batches()
    {
        await WriteAsync([.. Enumerable.Repeat(Letter("a"), 503), Letter("b", partition: 1)]);
        WaitingReplay replay = await BeginAsync();
        using var stop = new CancellationTokenSource();
        List<long> counts = [];
        await replay.PlanAsync(502);

        await replay.RunAsync(_ => stop.Cancel(), stop.Token);
        Assert.Equal((502, 500, "500 0"), (replay.Summary.Count, replay.DoneCount, await ReadProgressAsync()));

        replay = await BeginAsync();
        await replay.PlanAsync(long.MaxValue);
        await replay.RunAsync(counts.Add, Stop.Token);
        Assert.Equal([4], counts);
    }

    [Fact]
    public async Task Letters_that_expire_after_the_plan_are_not_replaced_by_later_ones()
    {
        await WriteAsync(Letter("a"), Letter("b"), Letter("c"));
        WaitingReplay replay = await BeginAsync();
        await replay.PlanAsync(2);
        await Kafka.Admin.DeleteRecordsAsync([new(Letters, 0, 1)]);

        await replay.RunAsync(static _ => { }, Stop.Token);

        Assert.Equal((1, "b"), (replay.DoneCount, await ReadSentAsync()));
    }

    [Fact]
    public async Task A_replay_stops_if_another_one_claims_its_partition_while_it_sends()
    {
        await WriteAsync(Letter("a"));
        WaitingReplay replay = await BeginAsync();
        await replay.PlanAsync(1);
        FaultGate slowBroker = Cluster.Faults.On(ApiKey.Produce).Hold();
        Task running = replay.RunAsync(static _ => { }, Stop.Token);
        await Task.WhenAny(slowBroker.Entered, running);

        await Kafka.Admin.AlterGroupOffsetsAsync(ReplayProgress.GroupOf(Letters), [new(Letters, 0, 0, -1, "sluice dlt replay sending 1")]);
        slowBroker.Release();

        await RefuseAsync("Somebody else may be replaying them", () => running);
        Assert.Equal(1, replay.DoneCount);
    }

    [Theory]
    [InlineData(1, "x sent=2,3", "1 0"), InlineData(1, "x sent=1,2,9", "3 0"), InlineData(4, null, "4 0"), InlineData(5, null, "0 0")]
    public async Task A_commit_counts_only_for_the_letters_that_the_partition_has(long offset, string? mark, string progress)
    {
        await WriteAsync(Enumerable.Repeat(Letter("a"), 4));

        await Kafka.Admin.AlterGroupOffsetsAsync(ReplayProgress.GroupOf(Letters), [new(Letters, 0, offset, -1, mark)]);

        Assert.Equal(progress, await ReadProgressAsync());
    }

    protected override void Configure(TestClusterOptions options) => options.Topic(Letters, 2);

    private static ProducerRecord<string?, string?> Letter(string value, int partition = 0) =>
        new(Letters, null, value) { Partition = partition, Headers = new Headers().Add("sluice-original-topic", "t") };

    /// <summary>The letter names the first record of t-0.</summary>
    private static ProducerRecord<string?, string?> OfShareGroup(string? copy) => new(Letters, null, copy)
    {
        Partition = 0,
        Headers = new Headers().Add("__dlq.errors.topic", "t").Add("__dlq.errors.partition", "0").Add("__dlq.errors.offset", "0"),
    };

    private static async Task<Exception> FailAsync(string text, Func<Task> replay)
    {
        DeadLetterException failure = await Assert.ThrowsAsync<DeadLetterException>(replay);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        return failure;
    }

    private async Task<ReplayRoute> RouteAsync(int maxBytes = 8 << 20) => new(Context, await DescribeAsync(Letters))
    {
        OpenProducer = () => Kafka.CreateProducer<byte[]?, byte[]?>(),
        WatchKeys = topic => new KeyWatch(Kafka.Admin, topic, Stop.Token) { ChecksHashedKeys = false, ChecksNamedPartitions = false },
        MaxBytes = maxBytes,
    };

    private async Task<LetterReplay> ChooseAsync(IEnumerable<int> offsets, int maxBytes = 8 << 20)
    {
        ReplayRoute route = await RouteAsync(maxBytes);
        var replay = new LetterReplay(route, new ReplaySummary(route));
        await replay.PlanAsync(offsets.Select(static offset => new TopicPartitionOffset(Letters, 0, offset)));
        return replay;
    }

    private async Task<LetterReplay> PlanWaitingAsync(Dictionary<int, long> ends)
    {
        ReplayRoute route = await RouteAsync();
        var replay = new LetterReplay(route, new ReplaySummary(route));
        await replay.PlanWaitingAsync(ends);
        return replay;
    }

    private async Task<WaitingReplay> BeginAsync() => new(await RouteAsync(), await ListProgressAsync());

    private async Task<ReplayProgress[]> ListProgressAsync() =>
        await ReplayProgress.ReadAsync(Context.Admin, await DescribeAsync(Letters), Stop.Token);

    /// <summary>Returns the first waiting offset of each partition.</summary>
    private async Task<string> ReadProgressAsync() => string.Join(' ', (await ListProgressAsync()).Select(static one => one.Next));

    private async Task<string> ReadSentAsync() =>
        string.Join(' ', (await Cluster.Topic("t").ReadAsync<string>()).Select(static one => one.Value).Order(StringComparer.Ordinal));
}
