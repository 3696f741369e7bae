using Sluice.WebConsole;
using Sluice.WebConsole.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Messages;

/// <summary>What a screen leaves out if brokers fail. Broker 1 leads partition 0, and broker 2 the others.</summary>
public sealed class TopicLogsTests : IDisposable
{
    private static readonly TopicDescription Topic = new("t", default, false, [new(0, 1, [], []), new(1, 2, [], []), new(2, 2, [], [])]);

    private static readonly Error Silence = new(ErrorCode.RequestTimedOut, "SLU1", "No.", IsRetriable: true);
    private readonly MessageFilter _all = new(new Call(user: null!, static _ => null, options: null!, CancellationToken.None));
    private readonly CancellationTokenSource _stop = new();
    private int _requests;

    public void Dispose() => _stop.Dispose();

    [Theory]
    [InlineData(ErrorCode.NotLeaderOrFollower, "No."), InlineData(ErrorCode.RequestTimedOut, "Broker 2 has not responded.")]
    public async Task A_screen_goes_on_without_the_partitions_that_fail_and_names_them(ErrorCode code, string reason)
    {
        TopicLogs logs = Open(new(code, "SLU1", "No.", IsRetriable: true), mayLeaveOut: true, 0, 1, 2);

        Assert.Equal([new OffsetRange(0, 0, 7)], await logs.FindRangesAsync());
        Assert.Equal([$"Partitions that can't be read are left out (2 of 3): 1, 2. {reason}"], logs.Notes);
    }

    [Theory]
    [InlineData(true, false, 0), InlineData(false, true, 0), InlineData(true, true, 2)]
    public async Task Nothing_is_left_out_of_a_download_or_for_good_or_if_nothing_would_be_left(
        bool isRetriable, bool mayLeaveOut, int other)
    {
        TopicLogs logs = Open(new(ErrorCode.NotLeaderOrFollower, "SLU1", "No.", isRetriable), mayLeaveOut, 1, other);

        Assert.Equal("No.", (await Assert.ThrowsAsync<KafkaException>(logs.FindRangesAsync)).Error.Reason);
    }

    [Theory]
    [InlineData(ErrorCode.RequestTimedOut, true, false, true), InlineData(ErrorCode.RequestTimedOut, false, false, false)]
    [InlineData(ErrorCode.RequestTimedOut, true, true, false), InlineData(ErrorCode.NotLeaderOrFollower, true, false, false)]
    public async Task A_screen_asks_a_silent_leader_only_once(ErrorCode code, bool mayLeaveOut, bool isCancelled, bool isLeftOut)
    {
        TopicLogs logs = Open(new(code, "SLU1", "No."), mayLeaveOut);
        if (isCancelled) await _stop.CancelAsync();

        foreach (int partition in (int[])[1, 2])
            Assert.Equal(isLeftOut, (await Assert.ThrowsAsync<KafkaException>(() => logs.ReadAsync(partition, 0, 1))).IsRetriable);

        Assert.Equal((isLeftOut ? 1 : 2, null), (_requests, logs.DescribeOutage(0)));
        Assert.Equal(
            isLeftOut ? "Broker 2 has not responded, so its partitions are left out for now: 1, 2." : null, logs.DescribeOutage(2));
    }

    [Fact]
    public async Task A_screen_of_only_a_silent_partition_fails_with_the_name_of_its_leader()
    {
        TopicLogs logs = Open(Silence, mayLeaveOut: true, 1);
        var scan = new MessageScan(logs, new BatchSearch(_all, Excerpt.Preview, ScanBudget.ForPage(new StillClock()), logs));

        Assert.Equal("Broker 2 has not responded.", (await Assert.ThrowsAsync<KafkaException>(logs.FindRangesAsync)).Error.Reason);
        Assert.Equal(
            new Problem(504, "Broker 2 has not responded, so its partitions are left out for now: 1, 2."),
            Problem.OfExpected(await Assert.ThrowsAsync<ProblemException>(() => scan.RunAsync([new(1, 0, 7)], limit: 50))));
    }

    [Fact]
    public async Task A_histogram_that_leaves_out_a_partition_is_an_estimate() =>
        Assert.True((await Histogram.MeasureAsync(Open(Silence, mayLeaveOut: true, 0, 1), _all, new StillClock())).IsEstimate);

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Screens_and_downloads_count_what_an_open_transaction_holds_back(bool mayLeaveOut)
    {
        TopicLogs logs = Open(Silence, mayLeaveOut, 0);

        await MessageQueries.FindRangesAsync(logs, _all);

        Assert.Equal(["An open transaction holds back the newest messages (up to 2). They are shown when it has ended."], logs.Notes);
    }

    [Fact]
    public async Task Partitions_without_a_leader_are_left_out_from_the_start()
    {
        await using DirectCalls calls = await DirectCalls.StartAsync();

        var logs = TopicLogs.Open(calls.CreateCall(), new("t", default, false, [new(0, 1, [], []), new(1, null, [], [])]), _stop.Token);

        Assert.Equal([0], logs.Partitions);
        Assert.Equal(["Partitions without a leader are left out (1 of 2): 1."], logs.Notes);
    }

    private TopicLogs Open(Error ofSecondBroker, bool mayLeaveOut, params int[] partitions)
    {
        IAdminClient admin = null!;
        admin = Stub.Of<IAdminClient>((call, arguments) =>
        {
            if (call.StartsWith("With", StringComparison.Ordinal)) return admin;
            Assert.True(arguments[^1] is CancellationToken { CanBeCanceled: true });
            _requests++;
            if (call == nameof(IAdminClient.ReadBatchesAsync)) throw new KafkaException(ofSecondBroker);
            int end = arguments[2] is IsolationLevel.ReadUncommitted ? 9 : 7;
            var offset = new PartitionOffset(OffsetSpec.Earliest.Equals(arguments[1]) ? 0 : end, null, -1);
            return Stub.List(
                from one in (IEnumerable<TopicPartition>)arguments[0]!
                select new AdminResult<TopicPartition, PartitionOffset>(one, offset, one.Partition == 0 ? null : ofSecondBroker));
        });
        var logs = new TopicLogs(admin, Topic, decoder: null!, new StillClock(), _stop.Token) { MayLeaveOut = mayLeaveOut };
        logs.Partitions.AddRange(partitions);
        return logs;
    }
}
