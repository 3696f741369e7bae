using System.Text;
using Sluice.Administration;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Client.Administration;

public sealed class ScheduleCallsTests
{
    private const long DueMs = 2_000_000_000_000;

    private static MetadataResponse Metadata => new()
    {
        Brokers = [new() { Host = "first", Port = 1 }],
        Topics = [new() { Name = "later", Partitions = [new()] }],
    };

    [Theory]
    [InlineData("leaves the setting out", "SLU4070")]
    [InlineData("hides its value", "SLU4070")]
    [InlineData("demands DescribeConfigs", "SLU4070")]
    [InlineData("tells an empty target", "SLU4071")]
    [InlineData("ignores the listing's tag", "SLU4070")]
    public Task A_listing_fails_with_the_reason_if_the_broker(string behavior, string id)
    {
        var brokers = new ScriptedBrokers((_, key) => key switch
        {
            ApiKey.DescribeConfigs => behavior switch
            {
                "leaves the setting out" => new DescribeConfigsResponse { Results = [new()] },
                "hides its value" => Target(null),
                "demands DescribeConfigs" => new() { Results = [new() { ErrorCode = (short)ErrorCode.TopicAuthorizationFailed }] },
                "tells an empty target" => Target(""),
                _ => Target("orders"),
            },
            ApiKey.DescribeProducers => Listing(new()),
            _ => Metadata,
        });
        return ScriptedAdmin.RunAsync(brokers, async admin =>
            Assert.Equal(id, (await Assert.ThrowsAsync<KafkaException>(() => admin.ListScheduledAsync("later"))).Error.Id));
    }

    [Fact]
    public Task A_listing_waits_while_the_leader_moves_and_loads()
    {
        Queue<ErrorCode> errors = new([ErrorCode.NotLeaderOrFollower, ErrorCode.CoordinatorLoadInProgress, ErrorCode.None]);
        var brokers = new ScriptedBrokers((_, key) => key switch
        {
            ApiKey.DescribeConfigs => Target("orders"),
            ApiKey.DescribeProducers => Listing(new()
            {
                ErrorCode = (short)errors.Dequeue(),
                Scheduled = new() { IsIncluded = true, PendingCount = 1, Records = [new() { Offset = 7, DueMs = long.MaxValue }] },
            }),
            _ => Metadata,
        });
        return ScriptedAdmin.RunAsync(brokers, async admin =>
        {
            ScheduledRecords listing = await admin.ListScheduledAsync("later");

            Assert.Equal(("orders", new ScheduledRecord(0, 7, DueAt: null)), (listing.Target, Assert.Single(listing.Records)));
            Assert.Empty(errors);
        });
    }

    [Theory]
    [InlineData(100, "2 7", false, 0)]
    [InlineData(2, "2 7", false, 0)]
    [InlineData(1, "2", true, 0)]
    [InlineData(0, "", true, 3)]
    public Task A_search_goes_through_the_pages_of_a_leader_that_ignores_it(int limit, string offsets, bool hasMore, int pagesLeft)
    {
        Queue<string> pages = new(["ab", "ab", "bb", "ba"]);
        var brokers = new ScriptedBrokers((_, key) => key switch
        {
            ApiKey.DescribeConfigs => Target("orders"),
            ApiKey.DescribeProducers => Listing(new() { Scheduled = NextPage() }),
            _ => Metadata,
        });
        return ScriptedAdmin.RunAsync(brokers, async admin =>
        {
            ScheduledRecords listing = await admin.ListScheduledAsync("later", new() { Key = "a"u8.ToArray(), Limit = limit });

            Assert.Equal(offsets, string.Join(' ', listing.Records.Select(static record => record.Offset)));
            Assert.Equal((hasMore, pagesLeft), (listing.HasMore, pages.Count));
        });

        DescribeProducersResponseScheduled NextPage()
        {
            int first = 2 * (4 - pages.Count);
            var page = new DescribeProducersResponseScheduled { IsIncluded = true, HasMore = pages.Count > 1 };
            foreach ((int index, char key) in pages.Dequeue().Index())
                page.Records.Add(new() { Offset = first + index, DueMs = DueMs, Key = [(byte)key] });
            return page;
        }
    }

    [Theory]
    [InlineData("", null, false, "", "a1 a2! b1 -2")]
    [InlineData("a", "1", false, "lookup a 1", "a1")]
    [InlineData("a", null, false, "search a  False", "a1 a2!")]
    [InlineData("", "2", false, "search  2 False", "a2! -2")]
    [InlineData("ab", "1", false, "search ab 1 False", "a1 b1")]
    [InlineData("", null, true, "search   True", "a2!")]
    public void A_leader_is_asked_for_what_the_client_would_filter(string keys, string? id, bool onlyHeld, string query, string found)
    {
        byte[][] bytes = [.. keys.Select(static key => new[] { (byte)key })];
        var filter = new ScheduledFilter { Key = bytes.FirstOrDefault(), OtherKeys = [.. bytes.Skip(1)], Id = id, OnlyHeld = onlyHeld };

        DescribeProducersRequestScheduled asked = new ScheduledPage(filter).Query;

        string search = asked.Search is { } one && filter.IsSearch
            ? $"search {Show([.. one.Keys.SelectMany(static key => key.Bytes)])} {Show(one.Id)} {one.OnlyHeld}"
            : "";
        Assert.Equal(query, asked.Key is null ? search : $"lookup {Show(asked.Key)} {Show(asked.Id)}{search}");
        Assert.Equal(found, string.Join(' ', "a1 a2! b1 -2".Split(' ').Where(word => filter.Matches(new(0, 0, null)
        {
            Key = word[0] == '-' ? null : [(byte)word[0]], Id = word[1..2], Problem = word.Length > 2 ? "held" : null,
        }))));

        static string Show(byte[]? text) => Encoding.UTF8.GetString(text ?? []);
    }

    [Theory]
    [InlineData(true, false, true, false)]
    [InlineData(true, true, true, true)]
    [InlineData(false, false, false, true)]
    public void A_page_is_searched_if_all_leaders_have_searched_and_may_have_encoded_keys_otherwise(
        bool hasSearched, bool hasEncodedKeys, bool isSearched, bool mayHaveEncodedKeys)
    {
        ScheduledRecords page = new ScheduledPage(new()).Merge(
            "orders", [(0, new() { IsSearched = true }), (1, new() { IsSearched = hasSearched, HasEncodedKeys = hasEncodedKeys })]);

        Assert.Equal((isSearched, mayHaveEncodedKeys, false), (page.IsSearched, page.HasEncodedKeys, page.HasMore));
    }

    [Theory]
    [InlineData(1, 1000)]
    [InlineData(3, 1000)]
    [InlineData(5, 2)]
    public void Pages_have_each_record_once_even_if_partitions_share_due_times_and_offsets(int limit, int brokerLimit)
    {
        (long DueMs, long Offset)[][] partitions =
        [
            [(DueMs, 0), (DueMs, 1), (DueMs, 2), (DueMs + 1, 3), (long.MaxValue, 4)],
            [(DueMs, 0), (DueMs, 2), (DueMs + 5, 1)],
            [(DueMs, 0), (long.MaxValue, 4)],
        ];
        List<ScheduledRecord> listed = [];
        for (bool hasMore = true; hasMore;)
        {
            var page = new ScheduledPage(new ScheduledFilter { Limit = limit, After = listed.LastOrDefault() });
            ScheduledRecords merged = page.Merge("orders", [.. partitions.Select((all, index) => (index, Answer(all, page.Query)))]);
            Assert.InRange(merged.Records.Count, merged.HasMore ? 1 : 0, limit);
            listed.AddRange(merged.Records);
            hasMore = merged.HasMore;
        }

        Assert.Equal("0/0 1/0 2/0 0/1 0/2 1/2 0/3 1/1 0/4 2/4", string.Join(' ', listed.Select(one => $"{one.Partition}/{one.Offset}")));

        DescribeProducersResponseScheduled Answer((long DueMs, long Offset)[] records, DescribeProducersRequestScheduled query)
        {
            var rest = Array.FindAll(records, record => record.CompareTo((query.AfterDueMs, query.AfterOffset)) > 0);
            int count = Math.Min(query.Limit, brokerLimit);
            return new()
            {
                HasMore = rest.Length > count,
                Records = [.. rest.Take(count).Select(one => new DescribeProducersResponseScheduledRecord
                {
                    DueMs = one.DueMs, Offset = one.Offset,
                })],
            };
        }
    }

    private static DescribeConfigsResponse Target(string? value) =>
        new() { Results = [new() { Configs = [new() { Name = "sluice.schedule.target", Value = value }] }] };

    private static DescribeProducersResponse Listing(DescribeProducersResponsePartition partition) =>
        new() { Topics = [new() { Name = "later", Partitions = [partition] }] };
}
