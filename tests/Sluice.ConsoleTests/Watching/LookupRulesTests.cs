using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

/// <summary>What a snapshot asks the leaders, and makes of gaps. Broker 1 leads the partitions 0 and 1, and broker 2 the third.</summary>
public sealed class LookupRulesTests
{
    private static readonly TopicDescription Topic = new("t", default, false, [new(0, 1, [], []), new(1, 1, [], []), new(2, 2, [], [])]);
    private static readonly GroupListing Billing = new("billing", default, default, "consumer");
    private readonly List<string> _requests = [];
    private readonly Reading _reading;
    private readonly TopicReader _topics;
    private string _response = "no batches";

    public LookupRulesTests()
    {
        IAdminClient admin = null!;
        admin = Stub.Of<IAdminClient>((call, arguments) => call switch
        {
            nameof(IAdminClient.DescribeBatchesAsync) => DescribeBatches(arguments),
            nameof(IAdminClient.ListOffsetsAsync) => Stub.List(
                from one in (IEnumerable<TopicPartition>)arguments[0]!
                let code = one.Partition == 1 ? ErrorCode.KafkaStorageError : ErrorCode.NotLeaderOrFollower
                select new AdminResult<TopicPartition, PartitionOffset>(one, null, new(code, "SLU1", "No."))),
            _ => admin,
        });
        _reading = new Reading(admin, new StillClock(), CancellationToken.None);
        _topics = new TopicReader(_reading, [Topic]);
    }

    /// <summary>A request is written as broker, partitions, and the bytes for each of them.</summary>
    [Theory]
    [InlineData("no batches", 0, "1 0,1 5120; 2 2 1; 1 0,1 20480"), InlineData("denied", 0, "1 0,1 5120; 2 2 1; 1 0,1 20480")]
    [InlineData("no batches", 4, "1 0 1; 1 1 1; 2 2 1")]
    [InlineData("retriable", 0, "1 0,1 5120"), InlineData("failure", 0, "1 0,1 5120"), InlineData("nothing", 0, "1 0,1 5120")]
    public async Task Each_leader_is_asked_with_growing_shares_until_asking_is_useless(string response, byte misses, string requests)
    {
        _response = response;

        await LookUpAsync(groups: 1, partitions: 3, misses);

        Assert.Equal(requests, string.Join("; ", _requests));
    }

    [Theory]
    [InlineData(20, 8), InlineData(120, 12), InlineData(1010, 100)]
    public async Task More_groups_get_more_requests_up_to_a_limit(int groups, int requests)
    {
        await LookUpAsync(groups, partitions: 1, misses: 0);

        Assert.Equal(requests, _requests.Count);
    }

    /// <summary>Only a share group is told its lag, which leaves out the records that are done.</summary>
    [Theory]
    [InlineData(0L, null, true, null), InlineData(1L, null, false, null), InlineData(0L, 5L, true, null), InlineData(null, 5L, false, 0L)]
    public async Task A_lag_that_was_told_counts_without_an_end_and_an_unknown_start_deletes_nothing(
        long? lag, long? end, bool isAtEnd, long? firstWaiting)
    {
        _topics.Topics["t"].Contents[0].End = end;
        var group = new WatchedGroup(Billing, 0, [new(new("t", 0), Committed: 0, lag)]);
        ClusterSnapshot before = ClusterSnapshot.CreateEmpty(0) with
        {
            Topics = _topics.Topics,
            Groups = new Dictionary<string, WatchedGroup> { ["billing"] = group with { Positions = [.. group.Positions] } },
        };

        await new GroupReader(_reading, before, new EndOffsetHistory()).MeasureAsync([group], _topics);

        GroupPosition position = group.Positions[0];
        Assert.Equal((lag ?? end, isAtEnd, firstWaiting, 0), (position.Lag, position.IsAtEnd, position.FirstWaiting, position.Deleted));
    }

    [Fact]
    public async Task Only_a_storage_error_means_that_a_partition_is_not_served()
    {
        await _topics.ReadOffsetsAsync();

        Assert.Equal(new TopicPartition("t", 1), Assert.Single(_topics.Unserved));
    }

    [Theory]
    [InlineData(false, null), InlineData(true, 0L)]
    public void The_lag_of_a_topic_is_a_lower_bound_while_groups_are_missing(bool lacksGroups, long? atLeast) => Assert.Equal(
        atLeast, TopicRow.Create(_topics.Topics["t"], ClusterSnapshot.CreateEmpty(0) with { LacksGroups = lacksGroups }, 0, []).LagAtLeast);

    private Task LookUpAsync(int groups, int partitions, byte misses)
    {
        Array.Fill(_topics.Topics["t"].Contents, new PartitionContents(0, 5, null));
        IEnumerable<GroupPosition> positions =
            Enumerable.Range(0, partitions).Select(id => new GroupPosition(new("t", id), 0, 5) { FirstWaiting = 0, Misses = misses });
        return new AgeLookups(_reading, _topics).RunAsync(
            [.. Enumerable.Range(0, groups).Select(_ => new WatchedGroup(Billing, 0, [.. positions]))]);
    }

    private Task<IReadOnlyList<AdminResult<TopicPartition, ReplicaBatches>>> DescribeBatches(object?[] arguments)
    {
        Assert.True(arguments[^1] is CancellationToken { CanBeCanceled: true });
        var places = (IEnumerable<TopicPartitionOffset>)arguments[1]!;
        _requests.Add($"{arguments[0]} {string.Join(',', places.Select(static one => one.Partition))} {arguments[2]}");
        Error? error = _response == "no batches" ? null : new(ErrorCode.UnknownServerError, "SLU1", "No.", _response == "retriable");
        if (_response == "failure")
            return Task.FromException<IReadOnlyList<AdminResult<TopicPartition, ReplicaBatches>>>(new KafkaException(error!));
        return Stub.List(
            from place in places
            where _response != "nothing"
            select new AdminResult<TopicPartition, ReplicaBatches>(place.TopicPartition, error is null ? new(5, []) : null, error));
    }
}
