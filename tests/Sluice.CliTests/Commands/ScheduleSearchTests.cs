using System.Text;
using Sluice.Operations.Scheduling;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What a search for pending records asks the brokers, and where it ends. The brokers are played.</summary>
public sealed class ScheduleSearchTests : IDisposable
{
    private const string Escaped = "\"\\u0061\"", Unescaped = "\"a\"";

    private readonly CancellationTokenSource _stop = new();
    private readonly List<ScheduledFilter> _queries = [];

    public void Dispose() => _stop.Dispose();

    /// <summary>A query asks for the typed bytes and so many others that they may stand for, or for all keys.</summary>
    [Theory]
    [InlineData("ann", "ann", null, 1, "bytes0")]
    [InlineData("ann", "bob", "id", 0, "bytes0")]
    [InlineData("7", "7", "id", 1, "bytes0")]
    [InlineData("7", "\0\0\0\a", "id", 1, "bytes0 bytes2")]
    [InlineData("7", "\0\0\0\0\0\0\0\a", null, 1, "bytes2")]
    [InlineData("2147483647", "x", null, 0, "bytes3")]
    [InlineData("-2147483648", "x", null, 0, "bytes2")]
    [InlineData("-2147483649", "x", "id", 0, "bytes0 bytes1")]
    [InlineData(Unescaped, Unescaped, null, 1, "bytes0")]
    [InlineData(Unescaped, Escaped, null, 1, "bytes0 all")]
    [InlineData(Unescaped, Escaped, "id", 1, "bytes0 all")]
    [InlineData("ann", Escaped, null, 0, "bytes0")]
    public async Task All_keys_are_read_only_if_the_brokers_cannot_find_the_typed_one(
        string typed, string stored, string? id, int matches, string queries)
    {
        var wanted = new ScheduledFilter { Key = Encoding.UTF8.GetBytes(typed), Id = id };

        ScheduleMatches found = await new ScheduleSearch(Play([stored]), "later", wanted).RunAsync(_stop.Token);

        Assert.Equal(matches, found.Listing.Records.Count);
        Assert.Equal(queries, string.Join(' ', _queries.Select(static one => one.Key is null ? "all" : $"bytes{one.OtherKeys.Count}")));
    }

    /// <summary>An x is a record with the wanted key. The brokers send three records at a time.</summary>
    [Theory]
    [InlineData("..x...x", 3, false, "2 6", null)]
    [InlineData("..x..x.", 2, false, "2 5", 5)]
    [InlineData("xxx", 2, false, "0 1", 1)]
    [InlineData("xx.", 2, false, "0 1", null)]
    [InlineData("x..x", 2, true, "0", 2)]
    public async Task A_search_says_where_to_go_on_if_it_has_enough_matches_or_no_time(
        string records, int limit, bool isLate, string offsets, int? next)
    {
        IAdminClient admin = Play([.. records.Select(static one => one == 'x' ? Escaped : "other")], pageSize: 3);
        var wanted = new ScheduledFilter { Key = Encoding.UTF8.GetBytes(Unescaped), Limit = limit };
        ScheduleSearch search = isLate ? new(admin, "later", wanted) { IsBudgetSpent = static () => true } : new(admin, "later", wanted);

        (ScheduledRecords listing, ScheduledRecord? last, _) = await search.RunAsync(_stop.Token);

        Assert.Equal((offsets, next), (string.Join(' ', listing.Records.Select(static one => one.Offset)), (int?)last?.Offset));
        Assert.Equal(next is not null, listing.HasMore);
    }

    [Theory]
    [InlineData(1, "partition 1"), InlineData(2, "partitions 1, 2")]
    public async Task Partitions_that_cannot_be_listed_are_named_and_hide_no_others(int unavailable, string names)
    {
        IAdminClient admin = Play(["a", "b"], unavailable: unavailable);

        ScheduleMatches found = await new ScheduleSearch(admin, "later", new() { Limit = 1 }).RunAsync(_stop.Token);

        Assert.Equal([$"The pending records of {names} are left out. Broker 1 is down."], found.LeftOut);
        Assert.Equal((0, true), (found.Next?.Offset, Assert.Single(_queries).SkipsUnavailable));
    }

    private IAdminClient Play(string[] keys, int pageSize = 1000, int unavailable = 0) => Stub.Of<IAdminClient>((_, arguments) =>
    {
        var query = (ScheduledFilter)arguments[1]!;
        Assert.Equal(_stop.Token, arguments[2]);
        _queries.Add(query);
        ScheduledRecord[] left =
        [
            .. keys.Select(static (key, offset) => new ScheduledRecord(0, offset, null) { Key = Encoding.UTF8.GetBytes(key), Id = "id" })
                .Where(one => one.Offset > (query.After?.Offset ?? -1) && query.Matches(one)),
        ];
        int count = Math.Min(query.Limit, pageSize);
        return Task.FromResult(new ScheduledRecords("orders", [], [.. left.Take(count)], HasMore: left.Length > count)
        {
            HasEncodedKeys = keys.Contains(Escaped),
            Unavailable = [.. from id in Enumerable.Range(1, unavailable) select (id, new Error(default, "SLU1", $"Broker {id} is down."))],
        });
    });
}
