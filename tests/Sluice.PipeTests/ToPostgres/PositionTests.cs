using System.Diagnostics;
using Xunit;
using static Sluice.PipeTests.ToPostgres.SinkRig;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>A sink never skips or repeats, whatever happens to its topic and its positions.</summary>
public sealed class PositionTests
{
    private const string Table = "CREATE TABLE t (v int)";

    /// <summary>The process hears of a rebalance at once, and stays in its group however slow the machine is.</summary>
    private static readonly string[] Steady =
        ["-X", "group.protocol=classic", "-X", "session.timeout.ms=600000", "-X", "heartbeat.interval.ms=50"];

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
        Assert.Empty(await rig.Client.Admin.ListGroupsAsync());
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

        await pipe.EndsAsync(1, "created again");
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
        await using TestDatabase other = await SharedPostgres.CreateDatabaseAsync();
        await other.ExecuteAsync(Table);
        string[] second = ["pipe", "to-postgres", "p", "--database", other.Url, "--topic", "in", "--table", "t", "--until-caught-up"];
        await rig.SendAsync("{'v':1}");
        await rig.SendAsync(1, (null, "{'v':2}"));
        await using RunningPipe first = rig.Start(Steady);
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

        await pipe.EndsAsync(1, "deleted the pipe's position");
        Assert.Equal(["1"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_pipe_finds_its_positions_with_another_search_path_and_keeps_to_its_table()
    {
        await using SinkRig rig = await StartAsync($"{Table}; CREATE SCHEMA mine");
        await rig.SendAsync("{'v':1}");
        await rig.CatchUpAsync();

        await rig.Database.ExecuteAsync($"ALTER DATABASE {rig.Database.Name} SET search_path = mine");
        await rig.Database.ExecuteAsync("CREATE TABLE mine.t (v int)");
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

        await pipe.EndsAsync(1, "a table that was dropped");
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
    [Trait("Category", "Slow")]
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
    [InlineData("CREATE UNLOGGED TABLE t (v int)", "ALTER TABLE public.t SET LOGGED;")]
    [InlineData($"{Table} PARTITION BY RANGE (v); CREATE UNLOGGED TABLE part PARTITION OF t DEFAULT", "ALTER TABLE public.part SET")]
    [InlineData("CREATE VIEW t AS SELECT 1", "public.t is not a table")]
    [InlineData("CREATE TABLE t (v int PRIMARY KEY DEFERRABLE)", "is deferrable")]
    [InlineData("CREATE TABLE t (v int, id int GENERATED ALWAYS AS (v) STORED PRIMARY KEY)", "has a generated column")]
    public async Task A_table_that_a_crash_would_empty_or_that_takes_no_upsert_is_refused(string sql, string message)
    {
        await using SinkRig rig = await StartAsync(sql);

        await rig.ExpectFailureAsync(1, message);
    }

    [Fact]
    public async Task A_user_who_only_appends_gets_the_rights_that_the_messages_name()
    {
        await using SinkRig rig = await StartAsync("CREATE SCHEMA s; CREATE TABLE s.t (v int)");
        string user = rig.Database.Unique;
        await rig.Database.ExecuteAsync($"CREATE USER {user}");
        await rig.SendAsync("{'v':1}");
        await RunningPipe.ExpectAsync(rig.Cluster, Command("postgres", "\"open"), 2, "--table takes a name as in SQL");
        await RunningPipe.ExpectAsync(rig.Cluster, Command("postgres", "s.t"), 0);
        await rig.SendAsync("{'v':2}");

        const string Offsets = "public.sluice_pipe_offsets";
        foreach (string right in (string[])["USAGE ON SCHEMA s", "INSERT ON s.t", $"SELECT, INSERT, UPDATE, DELETE ON {Offsets}"])
        {
            await RunningPipe.ExpectAsync(rig.Cluster, Command(user, "s.t"), 4, $"GRANT {right} TO \"{user}\";");
            await rig.Database.ExecuteAsync($"GRANT {right} TO {user}");
        }
        await RunningPipe.ExpectAsync(rig.Cluster, [.. Command(user, "s.t"), "--dry-run"], 0, "Would store up to 1 record");
        await RunningPipe.ExpectAsync(rig.Cluster, Command(user, "s.t"), 0);

        Assert.Equal(["1", "2"], await rig.Database.QueryAsync("TABLE s.t"));

        string[] Command(string login, string table) =>
            ["pipe", "to-postgres", "p", "--database", rig.Database.UrlFor(login), "--topic", "in", "--table", table, "--until-caught-up"];
    }

    [Fact]
    public async Task The_positions_are_stored_as_the_reference_describes_them()
    {
        await using SinkRig rig = await StartAsync(Table, partitions: 2);
        await rig.SendAsync("{'v':1}");

        await rig.CatchUpAsync();

        Uuid id = (await rig.Client.Admin.DescribeTopicAsync("in")).Id;
        Assert.Equal(
            [$"p|in|0|1|{id}|0|t|f", $"p|in|1|0|{id}|NULL|t|f"], await rig.Database.QueryAsync("TABLE sluice_pipe_offsets ORDER BY 3"));
    }

    [Fact]
    public async Task An_idle_pipe_follows_a_position_that_is_moved_and_stops_at_one_behind_the_log()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start();
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        await rig.Database.ExecuteAsync("UPDATE sluice_pipe_offsets SET next_offset = 0, topic_id = NULL");
        await rig.WaitForRowsAsync(pipe, "1", "1");
        await rig.Database.ExecuteAsync("UPDATE sluice_pipe_offsets SET next_offset = 9, topic_id = NULL");

        await pipe.EndsAsync(1, "The log of in-0 has lost records", "set next_offset in public.sluice_pipe_offsets");
    }

    [Fact]
    public async Task A_pipe_stops_if_records_are_deleted_while_one_blocks_it()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("not JSON", "{'v':1}");
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("The partition waits");

        await TrimAsync(rig, partition: 0, offset: 2);

        await pipe.EndsAsync(1, "The offsets 0 to 1 of in-0 were deleted", "The oldest offset is now 2.");
    }

    [Fact]
    public async Task Two_processes_share_the_partitions_and_take_over_from_each_other()
    {
        await using SinkRig rig = await StartAsync(Table, partitions: 2);
        await using RunningPipe first = rig.Start(Steady);
        await SendToBothAsync(1);
        await rig.WaitForRowsAsync(first, "1", "1");
        await using RunningPipe second = rig.Start(Steady);
        await first.UntilAsync(async () =>
            (await rig.Client.Admin.DescribeGroupAsync("sluice-pipe.p")).Members is [{ Partitions: [_] }, { Partitions: [_] }]);
        await SendToBothAsync(2);
        await rig.WaitForRowsAsync(first, "1", "1", "2", "2");

        Assert.Contains("in\t3\t0\t0", (await first.StopAsync()).Out);
        await SendToBothAsync(3);

        await rig.WaitForRowsAsync(second, "1", "1", "2", "2", "3", "3");

        Task SendToBothAsync(int v) => Task.WhenAll(rig.SendAsync($"{{'v':{v}}}"), rig.SendAsync(1, (null, $"{{'v':{v}}}")));
    }

    [Theory]
    [InlineData("database", "Cannot")]
    [InlineData("cluster", "Cannot reach the cluster.")]
    public async Task A_pipe_goes_on_after_it_has_lost_a_side(string side, string notice)
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start("--metrics", "127.0.0.1:0");
        await rig.SendAsync("{'v':1}");
        await rig.WaitForRowsAsync(pipe, "1");

        await (side == "database" ? rig.Database.CutOffPipesAsync() : rig.Cluster.Brokers[0].PauseAsync());
        await pipe.SaysAsync(notice);
        if (side == "cluster")
        {
            await pipe.UntilAsync(async () => await pipe.GetAsync("/health") == "503 The pipe waits for an outage to end.");
            await rig.Cluster.Brokers[0].ResumeAsync();
        }

        await pipe.SaysAsync("running again");
        await rig.SendAsync("{'v':2}");
        await rig.WaitForRowsAsync(pipe, "1", "2");
    }

    [Fact]
    public async Task A_pipe_that_must_catch_up_does_not_wait_for_a_transaction_that_stays_open()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'v':1}");
        await using var producer = rig.Client.CreateProducer<string?, string>(new ProducerConfig { TransactionalId = "writer" });
        await using var transaction = await producer.BeginTransactionAsync();
        await transaction.ProduceAsync(new ProducerRecord<string?, string>("in", null, """{"v":2}"""));
        await using RunningPipe pipe = rig.Start("--until-caught-up", "--timeout", "10d");

        await pipe.EndsAsync(0, "\"in\" has an open transaction");

        Assert.Equal(["1"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task Deleting_a_sink_with_another_database_warns_that_its_positions_stay()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using TestDatabase other = await SharedPostgres.CreateDatabaseAsync();
        await rig.CatchUpAsync();

        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", "p", "--database", other.Url, "--yes"], 0, "has no positions");

        Assert.Equal(["0"], await rig.ReadOffsetsAsync());
    }

    [Fact]
    public async Task Nothing_is_created_by_a_dry_run_or_before_the_checks_have_passed()
    {
        await using SinkRig rig = await StartAsync("CREATE TABLE parent (id int PRIMARY KEY)");
        await rig.SendAsync("{'id':1}");
        string user = rig.Database.Unique;
        string[] asUser = ["pipe", "to-postgres", "p", "--database", rig.Database.UrlFor(user), "--topic", "in", "--table", "t"];
        await rig.ExpectFailureAsync(3, "There is no table t");
        await rig.Database.ExecuteAsync(
            $"CREATE TABLE t (id int PRIMARY KEY REFERENCES parent); CREATE USER {user}; REVOKE CREATE ON SCHEMA public FROM PUBLIC");

        await RunningPipe.ExpectAsync(rig.Cluster, asUser, 4, $"GRANT SELECT, INSERT, UPDATE, DELETE ON public.t TO \"{user}\";");
        await rig.Database.ExecuteAsync($"GRANT ALL ON t TO {user}");
        await RunningPipe.ExpectAsync(rig.Cluster, asUser, 4, $"GRANT CREATE ON SCHEMA public TO \"{user}\";");
        await RunningPipe.ExpectAsync(rig.Cluster, rig.Command("--dry-run"), 0, "Would create", "in\t1\t1\tt", "foreign keys: t_id_fkey");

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
