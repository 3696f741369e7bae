using System.Text;
using Npgsql;
using Sluice.Operations.Records;
using Sluice.Operations.Reporting;
using Sluice.Pipes;
using Sluice.Pipes.Postgres;
using Sluice.Pipes.Sinks;
using Sluice.Pipes.ToPostgres;
using Xunit;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>What the sink for PostgreSQL tells the loop. This needs a database, but no cluster.</summary>
public sealed class PostgresSinkTests
{
    [Fact]
    public async Task A_batch_ends_with_2000_rows_with_2_MiB_or_100_ms_after_the_last_commit()
    {
        await using TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await using ISink sink = await OpenAsync(database, "CREATE TABLE t (v text)");

        Assert.Equal([2000, 128], [CountUntilFull("{}"), CountUntilFull("{}".PadRight(16 << 10))]);
        Assert.Equal(70, sink.FindDelay(TimeSpan.FromMilliseconds(30)).TotalMilliseconds);

        int CountUntilFull(string value)
        {
            int count = 0;
            for (sink.Discard(); !sink.IsFull && count < 3000; count++) Add(sink, value);
            return count;
        }
    }

    [Fact]
    public async Task A_truncation_stops_the_pipe_if_it_comes_from_a_partition_that_was_just_added()
    {
        await using TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await using ISink sink = await OpenAsync(database, "CREATE TABLE t (v text)");

        Assert.Null(Add(sink, SinkRig.Change('t', null)));
        Assert.Equal(RefusalKind.Stops, Add(sink, SinkRig.Change('t', null), partition: 1)?.Kind);
    }

    [Fact]
    public async Task No_record_is_blamed_for_an_outage_or_an_empty_batch_and_no_default_of_the_database_changes_a_value()
    {
        await using TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await using ISink sink = await OpenAsync(database, $"""
            ALTER DATABASE {database.Name} SET array_nulls = off; CREATE TABLE t (v text[]);
            CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE SQLSTATE ''40001''; END';
            CREATE TRIGGER fail BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.v IS NULL) EXECUTE FUNCTION fail()
            """);

        await Assert.ThrowsAsync<PostgresException>(() => CommitAsync(offset: -1));
        Add(sink, "{}");
        await Assert.ThrowsAsync<PostgresException>(() => CommitAsync(offset: 1));
        Add(sink, "{'v':[null]}");
        await CommitAsync(offset: 1);

        Assert.Equal(["NULL|NULL"], await database.QueryAsync("SELECT quote_nullable(v[1]), topic_id FROM t, sluice_pipe_offsets"));

        Task CommitAsync(long offset) => sink.CommitAsync([new(0, From: null, new(offset, Uuid.Zero, -1))], CancellationToken.None);
    }

    [Fact]
    public async Task A_new_pipe_uses_the_positions_beside_its_table_and_no_sink_leaves_a_session_behind()
    {
        await using TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await Assert.ThrowsAsync<CommandFailedException>(() => OpenAsync(database, "CREATE SCHEMA a; CREATE SCHEMA s", "s.t"));
        const string Offsets = "sluice_pipe_offsets (pipe text)";
        const string Tables = $"CREATE TABLE s.t (); CREATE TABLE a.{Offsets}; CREATE TABLE s.{Offsets}";

        await using (ISink sink = await OpenAsync(database, Tables, "s.t"))
            Assert.Contains("in s.sluice_pipe_offsets", sink.AdviseRestart());

        string sessions = $"SELECT 1 FROM pg_stat_activity WHERE application_name = 'sluice-pipe.{database.Unique}'";
        await Until.TrueAsync(async () => await database.QueryAsync(sessions) is []);
    }

    private static Refusal? Add(ISink sink, string value, int partition = 0) => sink.Add(DecodedRecord.AsStored(new()
    {
        Partition = partition, KeyIsNull = true, Value = Encoding.UTF8.GetBytes(value.Replace('\'', '"')), Headers = new(new Headers()),
    }));

    /// <summary>The topic has one partition and no id.</summary>
    private static async Task<ISink> OpenAsync(TestDatabase database, string sql, string table = "t")
    {
        await database.ExecuteAsync(sql);
        var pipe = new PipeContext("p", new(new HeardReporter()), TimeProvider.System, default)
        {
            IsDryRun = false, EndsWhenCaughtUp = false,
        };
        PostgresAddress address = PostgresAddress.Parse(database.Url + "?connect_timeout=600", database.Unique, static _ => null);
        var topic = new SinkTopic(null!, new("in", Uuid.Zero, IsInternal: false, [new(0, 1, [1], [1])]));
        return await PostgresSink.OpenAsync(pipe, new(address, table, IgnoresUnknownFields: false), topic);
    }
}
