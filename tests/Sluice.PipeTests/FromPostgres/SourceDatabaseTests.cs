using Npgsql;
using Sluice.Pipes;
using Sluice.Pipes.FromPostgres;
using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Pipes.Postgres;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>What the parts of a source read from a real database, and how they use its sessions.</summary>
public sealed class SourceDatabaseTests : IAsyncLifetime
{
    private readonly StillClock _clock = new();
    private TestDatabase _database = null!;
    private SourceContext _source = null!;

    private static CancellationToken None => CancellationToken.None;

    public async ValueTask InitializeAsync()
    {
        _database = await SharedPostgres.CreateDatabaseAsync();
        string name = _database.Unique, host = $"127.0.0.1:{_database.Server.Port}";
        string url = _database.Url.Replace(host, $"{host},{host}") + "?connect_timeout=600&options=-c work_mem=7MB";
        var pipe = new PipeContext(name, new(new HeardReporter()), _clock, default) { IsDryRun = false, EndsWhenCaughtUp = false };
        PostgresAddress address = PostgresAddress.Parse(url, name, static _ => null);
        _source = new SourceContext(pipe, new(address, [], Registry: null), Client: null!, new SourceDatabase(address, _clock));
    }

    public async ValueTask DisposeAsync()
    {
        if (_source is null) return;
        await _source.Database.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task A_session_is_used_again_and_has_the_options_of_the_user_and_then_those_of_the_pipe()
    {
        await _database.ExecuteAsync($"ALTER DATABASE {_database.Name} SET lock_timeout = 5");
        await _source.Database.QueryAsync("SET sluice.mark = 'kept'", [], None);

        var settings = await _source.Database.QueryAsync(
            "SELECT current_setting(unnest('{work_mem,lock_timeout,sluice.mark}'::text[]), true)", [], None);

        Assert.Equal(["7MB", "0", "kept"], settings.Select(static row => row[0]));
    }

    [Fact]
    public async Task A_server_with_several_addresses_shares_no_WAL_with_a_timeline_that_it_has_never_had()
    {
        SourceServer same = await SourceServer.ReadAsync(_source, readTimeline: 1, None);
        SourceServer other = await SourceServer.ReadAsync(_source, readTimeline: 2, None);

        Assert.Equal((1u, true, 0), (other.Timeline, same.SharedUpToLsn > 0, other.SharedUpToLsn));
    }

    [Fact]
    public async Task A_column_has_the_kind_and_the_modifier_of_the_type_under_its_domains_and_arrays()
    {
        await _database.ExecuteAsync("""
            CREATE DOMAIN price AS numeric(8, 2); CREATE DOMAIN list AS int[];
            CREATE TABLE t (own numeric(5, 0), single price, several price[], free numeric[], lists list[], boxes box[])
            """);

        Column[] columns = await _source.Catalog.ReadColumnsAsync((await FindTableAsync()).Oid, None);

        const int Own = (5 << 16) + 4, Price = (8 << 16) + 2 + 4;
        Assert.Equal(
            [$"Numeric {Own}", $"Numeric {Price}", $"Numeric {Price},", "Numeric -1,", "Text -1,", "Text -1;"],
            columns.Select(static column => $"{column.Kind} {column.Modifier}{(char)column.Delimiter}".TrimEnd('\0')));
    }

    [Fact]
    public async Task A_large_value_is_read_from_a_column_whose_new_type_has_the_same_text_but_not_from_one_that_is_no_array_now()
    {
        await _database.ExecuteAsync(
            "CREATE TABLE t (id int PRIMARY KEY, a jsonb, b text, c jsonb); INSERT INTO t VALUES (1, '[1]', 'b', '3')");
        var position = new TablePosition { Schema = "public", Table = "t", Membership = 1, Key = ["id"], TopicId = "" };
        var table = new FollowedTable(_source, await FindTableAsync(), position, partitions: 1);
        table.Reshape(
        [
            new("id", ValueKind.Int32), new("a", ValueKind.Json) { TypeOid = 114 },
            new("b", ValueKind.Text) { TypeOid = 1009, Delimiter = 44 }, new("c", ValueKind.Json) { TypeOid = 199, Delimiter = 44 },
            new("gone", ValueKind.Text),
        ]);
        var row = new Row();
        row.ReadCopyLine("1"u8);
        for (int column = 1; column < 5; column++) row.Add(Cell.Unavailable, length: 0);

        await new LargeValues(_source).FillAsync(table, row, transactionId: 3, None);

        Assert.Equal("[1]", row.GetString(1));
        Assert.Equal([2, 3, 4], row.FindUnavailable());
    }

    [Fact]
    public async Task A_standby_counts_as_healthy_and_the_active_process_notices_that_its_session_is_lost()
    {
        await using Lease active = new(_source.Database, _source.Names), standby = new(_source.Database, _source.Names);
        using var stop = new CancellationTokenSource();
        Assert.True(await active.TryTakeAsync(None));
        Task waiting = standby.WaitAsync(_source.Pipe, stop.Token);
        await TickUntilAsync(() => waiting.IsCompleted || _source.Report.Recoveries == 1);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);

        Task keeping = active.KeepAsync(None);
        Assert.True(_clock.HasTimerIn(1000));
        await _database.CutOffPipesAsync();
        await TickUntilAsync(() => keeping.IsCompleted);

        await Assert.ThrowsAnyAsync<NpgsqlException>(() => keeping);

        Task TickUntilAsync(Func<bool> condition) => Until.TrueAsync(() =>
        {
            _clock.Advance(1000);
            return condition();
        });
    }

    [Theory, InlineData(1_000_000), InlineData(1L << 60)]
    public async Task The_lag_is_the_WAL_behind_the_committed_position_and_never_negative(long committedLsn)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic(_source.Names.PositionTopic));
        await using KafkaClient client = cluster.CreateClient();
        await using NpgsqlConnection owner = await _database.OpenAsync();
        await owner.QueryAsync("SELECT pg_create_physical_replication_slot($1::name, true, true)", [_source.Names.Slot], None);
        SourceContext source = _source with { Client = client };
        await using var writer = new ChangeWriter(source, None);
        var position = new PipePosition { Version = 1, System = "", Database = "", Timeline = 1, Format = "", Stream = new(1, 0, 0) };
        using var stop = new CancellationTokenSource();
        long least = await FindLagAsync();

        Task watching = new SourceWatch(source, [], new(source, writer, null!, position, committedLsn), writer).RunAsync(stop.Token);
        await Until.TrueAsync(() => watching.IsCompleted || _clock.HasTimerIn(5000));
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        Assert.InRange(writer.LagBytes, least, await FindLagAsync());
        Assert.Equal(writer.LagBytes, source.Report.Gauges.Single(static gauge => gauge.Key.Name == "sluice_pipe_lag_bytes").Value);
        await owner.QueryAsync("SELECT pg_drop_replication_slot($1::name)", [_source.Names.Slot], None);

        async Task<long> FindLagAsync() =>
            Math.Max(0, long.Parse((await _database.QueryAsync("SELECT pg_current_wal_lsn() - '0/0'"))[0]) - committedLsn);
    }

    private async Task<CatalogTable> FindTableAsync() =>
        (await _source.Catalog.ReadTablesAsync([TablePattern.Parse("t")], [], _source.Names, None))[0];
}
