using System.Collections.Concurrent;
using System.Data.Common;
using System.Text.Json;
using Samples;

namespace CouponRace;

/// <summary>Keeps coupons and claims in PostgreSQL or SQLite. Any number of processes may use the same database.</summary>
internal sealed class CouponStore(DbDataSource database, bool isPostgreSql)
{
    private const string Tables = """
        create table if not exists coupons (
            id text primary key,
            created_ms bigint not null,
            stock integer not null,
            taken integer not null default 0 check (taken <= stock),
            claims integer not null default 0);
        create table if not exists claims (
            coupon text not null,
            user_id text not null,
            won boolean not null,
            primary key (coupon, user_id));
        """;

    private readonly ConcurrentDictionary<string, bool> _existing = new();

    /// <summary>The users of a batch travel as one JSON array, so that one statement handles all of them.</summary>
    private readonly string _users = isPostgreSql ? "json_array_elements_text(@p2::json)" : "json_each(@p2)";

    public async Task CreateTablesAsync()
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        if (isPostgreSql)
        {
            // One claim with a name that the database can't store would block its partition.
            if (await connection.QueryAsync("show server_encoding", static row => row.GetString(0)) is not ["UTF8"])
                throw new InvalidOperationException("The database must use UTF-8. Create one with 'createdb -E UTF8 -T template0 NAME'.");
            await connection.ExecuteAsync("select pg_advisory_xact_lock(1)"); // Two instances may start at once.
        }
        await connection.ExecuteAsync(Tables);
        await transaction.CommitAsync();
    }

    /// <summary>Creates a coupon unless it exists, and returns its stock.</summary>
    public async Task<int> CreateAsync(string id, int stock)
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        await connection.ExecuteAsync(
            "insert into coupons (id, stock, created_ms) values (@p1, @p2, @p3) on conflict do nothing",
            id, stock, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        _existing[id] = true;
        return (await connection.QueryAsync("select stock from coupons where id = @p1", static row => row.GetInt32(0), id))[0];
    }

    /// <summary>Coupons are never deleted, so those that were seen once can be claimed even while the database is down.</summary>
    public async ValueTask<bool> ExistsAsync(string id)
    {
        if (_existing.ContainsKey(id)) return true;
        await using DbConnection connection = await database.OpenConnectionAsync();
        if (await connection.QueryAsync("select 1 from coupons where id = @p1", static _ => true, id) is []) return false;
        return _existing[id] = true;
    }

    /// <summary>Decides claims in one transaction. A claim that was decided before gets the same decision again.</summary>
    public async Task<List<Decision>> DecideAsync(IEnumerable<Claim> claims, CancellationToken token)
    {
        await using DbConnection connection = await database.OpenConnectionAsync(token);
        await using DbTransaction transaction = await connection.BeginTransactionAsync(token);
        var decisions = new List<Decision>();
        ILookup<string, string> users = claims.ToLookup(static claim => claim.Coupon, static claim => claim.User);
        // All instances lock the coupons in the same order, so they can't deadlock.
        foreach (string coupon in users.Select(static group => group.Key).Order(StringComparer.Ordinal))
            decisions.AddRange(await DecideAsync(connection, coupon, [.. users[coupon].Distinct()]));
        await transaction.CommitAsync(token);
        return decisions;
    }

    /// <summary>Returns the decisions for those of the users who have one.</summary>
    public async Task<List<Decision>> FindDecisionsAsync(string coupon, IEnumerable<string> users)
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        return await FindDecisionsAsync(connection, coupon, users);
    }

    public async Task<List<Coupon>> ListLatestAsync()
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        return await connection.QueryAsync(
            "select id, stock, taken, claims from coupons order by created_ms desc limit 6",
            static row => new Coupon(row.GetString(0), row.GetInt32(1), row.GetInt32(2), row.GetInt32(3)));
    }

    private async Task<IEnumerable<Decision>> DecideAsync(DbConnection connection, string coupon, string[] users)
    {
        // Nobody else decides on this coupon until the commit. In SQLite, the transaction has locked the whole database.
        string lockCoupon = "select stock - taken from coupons where id = @p1" + (isPostgreSql ? " for update" : "");
        if (await connection.QueryAsync(lockCoupon, static row => row.GetInt32(0), coupon) is not [int left]) return [];

        List<Decision> earlier = await FindDecisionsAsync(connection, coupon, users);
        string[] newcomers = [.. users.Except(earlier.Select(static decision => decision.User))];
        int winners = Math.Min(left, newcomers.Length);

        string insert = $"insert into claims (coupon, user_id, won) select @p1, value, @p3 from {_users}";
        await connection.ExecuteAsync(insert, coupon, JsonSerializer.Serialize(newcomers[..winners]), true);
        await connection.ExecuteAsync(insert, coupon, JsonSerializer.Serialize(newcomers[winners..]), false);
        await connection.ExecuteAsync(
            "update coupons set taken = taken + @p2, claims = claims + @p3 where id = @p1", coupon, winners, newcomers.Length);
        return earlier.Concat(newcomers.Select((user, place) => new Decision(coupon, user, Won: place < winners)));
    }

    /// <summary>
    /// The subquery looks each user up by the primary key. For a join, PostgreSQL would read all claims of a new coupon, because its
    /// statistics say that there are none.
    /// </summary>
    private async Task<List<Decision>> FindDecisionsAsync(DbConnection connection, string coupon, IEnumerable<string> users) =>
        await connection.QueryAsync(
            $"""
            select * from (select value, (select won from claims where coupon = @p1 and user_id = value) as won from {_users}) as found
            where won is not null
            """,
            row => new Decision(coupon, row.GetString(0), row.GetBoolean(1)), coupon, JsonSerializer.Serialize(users));
}
