using System.Diagnostics;
using Xunit;
using static Sluice.PipeTests.ToPostgres.SinkRig;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>A sink never skips or repeats, whatever happens to its topic and its positions.</summary>
[Trait("Category", "Slow")]
public sealed class PositionTests
{
    private const string Table = "CREATE TABLE t (v int)";

    [Fact]
    public async Task A_pipe_whose_records_were_deleted_stops_until_it_is_deleted()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'v':0}", "{'v':1}");
        await TrimAsync(rig, partition: 0, offset: 1);
        await rig.CatchUpAsync();
        await rig.SendAsync("{'v':2}", "{'v':3}");
        await TrimAsync(rig, partition: 0, offset: 3);

        await rig.ExpectFailureAsync(1, "The offsets 2 to 2 of in", "sluice pipe delete p");

        string[] delete = ["pipe", "delete", "p", "--database", rig.Database.Url];
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", "p", "--yes"], 2, "--database");
        await RunningPipe.ExpectAsync(rig.Cluster, delete, 2, "--yes");
        await RunningPipe.ExpectAsync(rig.Cluster, [.. delete, "--dry-run"], 0, "Would delete");
        Assert.Equal(["2"], await rig.ReadOffsetsAsync());
        await RunningPipe.ExpectAsync(rig.Cluster, [.. delete, "--yes"], 0, "Deleted the group", "Deleted the pipe's positions");
        await RunningPipe.ExpectAsync(rig.Cluster, [.. delete, "--yes"], 3, "There is no pipe");
        await rig.CatchUpAsync();
        Assert.Equal(["1", "3"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_partition_that_was_added_meanwhile_must_still_have_its_first_record()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.CatchUpAsync();
        await RunningPipe.ExpectAsync(rig.Cluster, ["topic", "alter", "in", "--partitions", "2", "--yes"], 0);
        await rig.SendAsync(1, (null, "{'v':1}"), (null, "{'v':2}"));
        await TrimAsync(rig, partition: 1, offset: 1);

        await rig.ExpectFailureAsync(1, "The offsets 0 to 0 of in");
    }

    [Fact]
    public async Task A_topic_that_is_made_anew_stops_a_running_pipe_and_its_next_start()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start();
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        (await rig.Client.Admin.DeleteTopicsAsync(["in"]))[0].EnsureSuccess();
        await RunningPipe.ExpectAsync(rig.Cluster, ["topic", "create", "in", "-p", "1"], 0);
        await rig.SendAsync("{'v':2}", "{'v':3}");

        Assert.True(await pipe.WaitAsync() is { ExitCode: 1 } result && result.Error.Contains("created again"), pipe.Errors);
        await rig.ExpectFailureAsync(1, "created again");
        Assert.Equal(["1"], await rig.ReadRowsAsync());

        await rig.Database.ExecuteAsync("UPDATE sluice_pipe_offsets SET topic_id = NULL, next_offset = 0");
        await rig.CatchUpAsync();
        Assert.Equal(["1", "2", "3"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_process_cannot_commit_over_a_position_that_another_has_moved()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start();
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        // The other process is in the middle of its commit while this one reads the same record.
        await using var other = await rig.Database.OpenAsync();
        await using var commit = new Npgsql.NpgsqlCommand(
            "BEGIN; UPDATE sluice_pipe_offsets SET next_offset = 2; INSERT INTO t VALUES (2)", other);
        await commit.ExecuteNonQueryAsync();
        await rig.SendAsync("{'v':2}", "{'v':3}");
        await pipe.UntilAsync(async () => await rig.Database.QueryAsync(
            "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'") is [_]);
        commit.CommandText = "COMMIT";
        await commit.ExecuteNonQueryAsync();

        await pipe.UntilAsync(async () => await rig.ReadOffsetsAsync() is ["3"]);
        Assert.Equal(["1", "2", "3"], await rig.ReadRowsAsync());
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", "p", "--database", rig.Database.Url, "--yes"], 1, "is running");
    }

    [Fact]
    public async Task A_second_process_with_another_database_is_refused_while_the_first_runs()
    {
        await using SinkRig rig = await StartAsync(Table, partitions: 2);
        TestDatabase other = await SharedPostgres.CreateDatabaseAsync();
        await other.ExecuteAsync(Table);
        string[] second = ["pipe", "to-postgres", "p", "--database", other.Url, "--topic", "in", "--table", "t", "--until-caught-up"];
        await rig.SendAsync("{'v':1}");
        await rig.SendAsync(1, (null, "{'v':2}"));
        await using RunningPipe first = rig.Start();
        await rig.WaitForRowsAsync(first, "1", "2");

        await RunningPipe.ExpectAsync(rig.Cluster, second, 1, "to another place", "Choose another name");
        await RunningPipe.ExpectAsync(rig.Cluster, [.. second, "--dry-run"], 1, "to another place");
        await RunningPipe.ExpectAsync(rig.Cluster, rig.Command("--dry-run"), 0);

        await first.StopAsync();
        await RunningPipe.ExpectAsync(rig.Cluster, second, 0);
        Assert.Equal(["1", "2"], await other.QueryAsync("SELECT * FROM t ORDER BY 1"));
    }

    [Fact]
    public async Task A_running_pipe_stops_if_its_position_is_deleted()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start();
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        await rig.Database.ExecuteAsync("DELETE FROM sluice_pipe_offsets");
        await rig.SendAsync("{'v':2}");

        Assert.True(await pipe.WaitAsync() is { ExitCode: 1 } result && result.Error.Contains("deleted the pipe's position"), pipe.Errors);
        Assert.Equal(["1"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_pipe_finds_its_positions_with_another_search_path_and_keeps_to_its_table()
    {
        await using SinkRig rig = await StartAsync($"{Table}; CREATE SCHEMA mine");
        await rig.SendAsync("{'v':1}");
        await rig.CatchUpAsync();

        await rig.Database.ExecuteAsync($"ALTER DATABASE {rig.Database.Name} SET search_path = mine");
        await rig.Database.ExecuteAsync(Table);
        await rig.ExpectFailureAsync(1, "writes \"in\" to public.t, so mine.t would lack");
    }

    [Fact]
    public async Task A_table_that_is_made_anew_stops_a_running_pipe_and_its_next_start()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start();
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        await rig.Database.ExecuteAsync($"DROP TABLE t; {Table}");
        await rig.SendAsync("{'v':2}");

        Assert.True(await pipe.WaitAsync() is { ExitCode: 1 } result && result.Error.Contains("a table that was dropped"), pipe.Errors);
        await rig.ExpectFailureAsync(1, "public.t would lack the earlier records", "sluice pipe delete p");
        Assert.Empty(await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_table_that_a_migration_swaps_in_is_used_after_the_statement_in_the_message()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'v':1}");
        await rig.CatchUpAsync();
        await rig.Database.ExecuteAsync("CREATE TABLE copy AS TABLE t; ALTER TABLE t RENAME TO former; ALTER TABLE copy RENAME TO t");
        await rig.SendAsync("{'v':2}");

        ProgramResult stop = await rig.ExpectFailureAsync(1, "to public.former");
        await rig.Database.ExecuteAsync(stop.Error[stop.Error.IndexOf("UPDATE")..]);
        await rig.CatchUpAsync();

        Assert.Equal(["1", "2"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_pipe_continues_after_a_dump_and_restore_although_they_make_its_table_anew()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'v':1}");
        await rig.CatchUpAsync();
        await rig.SendAsync("{'v':2}");

        using var folder = new TemporaryDirectory();
        await RunToolAsync(rig, "pg_dump", "--format=custom", "--file", folder["dump"]);
        await RunToolAsync(rig, "pg_restore", "--clean", folder["dump"]);
        await rig.CatchUpAsync();

        Assert.Equal(["1", "2"], await rig.ReadRowsAsync());
    }

    [Theory]
    [InlineData("CREATE UNLOGGED TABLE t (v int)", "t")]
    [InlineData($"{Table} PARTITION BY RANGE (v); CREATE UNLOGGED TABLE part PARTITION OF t DEFAULT", "part")]
    public async Task A_table_that_a_crash_would_empty_is_refused(string sql, string unlogged)
    {
        await using SinkRig rig = await StartAsync(sql);

        await rig.ExpectFailureAsync(1, $"ALTER TABLE public.{unlogged} SET LOGGED;");
    }

    [Fact]
    public async Task Nothing_is_created_by_a_dry_run_or_before_the_checks_have_passed()
    {
        await using SinkRig rig = await StartAsync("CREATE TABLE parent (id int PRIMARY KEY)");
        await rig.SendAsync("{'id':1}");
        string user = rig.Database.Name;
        string[] asUser = ["pipe", "to-postgres", "p", "--database", rig.Database.UrlFor(user), "--topic", "in", "--table", "t"];
        await rig.ExpectFailureAsync(3, "There is no table t");
        await rig.Database.ExecuteAsync(
            $"CREATE TABLE t (id int PRIMARY KEY REFERENCES parent); CREATE USER {user}; REVOKE CREATE ON SCHEMA public FROM PUBLIC");

        await RunningPipe.ExpectAsync(rig.Cluster, asUser, 4, $"GRANT SELECT, INSERT, UPDATE, DELETE ON public.t TO \"{user}\";");
        await rig.Database.ExecuteAsync($"GRANT ALL ON t TO {user}");
        await RunningPipe.ExpectAsync(rig.Cluster, asUser, 4, $"GRANT CREATE ON SCHEMA public TO \"{user}\";");
        await RunningPipe.ExpectAsync(rig.Cluster, rig.Command("--dry-run"), 0, "Would store up to 1 record", "foreign keys: t_id_fkey");

        Assert.Equal(["NULL"], await rig.Database.QueryAsync("SELECT to_regclass('sluice_pipe_offsets')"));
        Assert.Empty(await rig.Client.Admin.ListGroupsAsync());
    }

    private static async Task RunToolAsync(SinkRig rig, string tool, params string[] arguments)
    {
        string programs = (await rig.Database.QueryAsync("SELECT setting FROM pg_config WHERE name = 'BINDIR'"))[0];
        using Process process = Process.Start(Path.Combine(programs, tool), ["--dbname", rig.Database.Url, .. arguments]);
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
    }

    private static async Task TrimAsync(SinkRig rig, int partition, long offset) =>
        (await rig.Client.Admin.DeleteRecordsAsync([new("in", partition, offset)]))[0].EnsureSuccess();
}
