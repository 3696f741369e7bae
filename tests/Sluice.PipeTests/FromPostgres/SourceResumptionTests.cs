using Npgsql;
using Sluice.Protocol;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>Each change is in the topic once, wherever an attempt ends.</summary>
public sealed class SourceResumptionTests
{
    /// <summary>The rows fill more than one Kafka transaction of a copy, and twice as many more than one of the slot.</summary>
    private const int Rows = 450;

    [Fact]
    public async Task A_copy_resumes_behind_its_last_key_and_ends_right()
    {
        await using SourceRig rig = await SourceRig.StartAsync($"""
            CREATE EXTENSION citext; CREATE TABLE orders (shop citext, id int, item text, PRIMARY KEY (shop, id));
            INSERT INTO orders SELECT (ARRAY['a''', 'B', 'c'])[i % 3 + 1], i, repeat('x', 10000) FROM generate_series(1, {Rows}) i
            """);

        // The first two commits are those of the setup.
        await StopAtCommitAsync(rig, skipped: 3);
        int copied = (await rig.ReadAsync()).Length;
        await rig.ExecuteAsync("UPDATE orders SET item = 'new' WHERE id IN (2, 3)");
        await rig.RunAsync(["--dry-run"], 0, "\tresume copy", "Would read");
        await rig.ExpectAsync([], 0, "Resuming the copy");
        await rig.RunAsync(["--dry-run"], 0, "\tfollow");

        string[] records = await rig.ReadAsync();
        Assert.InRange(copied, 1, Rows - 1);
        Assert.Equal(
            await rig.Database.QueryAsync("""SELECT format('r {"shop":"%s","id":%s}', shop, id) FROM orders ORDER BY shop, id"""),
            records[..^2].Select(static record => record[..record.IndexOf(" null")]));
        Assert.All(records[^2..], static record => Assert.Matches("^u .*new", record));
    }

    [Fact]
    public async Task A_huge_transaction_resumes_by_its_count()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await rig.CatchUpAsync();

        // COPY writes many rows with one LSN.
        await using (NpgsqlConnection connection = await rig.Database.OpenAsync())
        await using (TextWriter rows = await connection.BeginTextImportAsync("COPY orders FROM STDIN"))
        {
            for (int id = 0; id < 2 * Rows; id++) await rows.WriteAsync($"{id}\t{new string('x', 10_000)}\n");
        }
        await StopAtCommitAsync(rig, skipped: 3);
        int written = (await rig.ReadAsync()).Length;
        await rig.CatchUpAsync();

        Assert.InRange(written, 1, (2 * Rows) - 1);
        Assert.Equal(
            Enumerable.Range(0, 2 * Rows).Select(static id => $$"""c {"id":{{id}}}"""),
            (await rig.ReadAsync()).Select(static record => record[..record.IndexOf(" null")]));
    }

    [Fact]
    public async Task A_table_that_is_added_later_gets_an_open_transaction_once_and_leaves_only_on_purpose()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "CREATE TABLE later (id int PRIMARY KEY)");
        await rig.CatchUpAsync();
        await using NpgsqlConnection application = await rig.Database.OpenAsync();
        await using NpgsqlTransaction open = await application.BeginTransactionAsync();
        await using (var insert = new NpgsqlCommand("INSERT INTO later VALUES (1)", application)) await insert.ExecuteNonQueryAsync();

        await using (RunningPipe pipe = rig.Start("orders", "later"))
        {
            await pipe.SaysAsync("Waiting for the transactions");
            await using (var insert = new NpgsqlCommand("INSERT INTO later VALUES (2)", application)) await insert.ExecuteNonQueryAsync();
            await open.CommitAsync();
            await pipe.SaysAsync("Following");

            // Before 14.18, 15.13, 16.9 and 17.5, the open transaction made the slot pass over the table from here on.
            await rig.ExecuteAsync("INSERT INTO later VALUES (3); INSERT INTO orders VALUES (1)");
            await pipe.UntilAsync(async () => await rig.ReadAsync() is [_]);
        }
        await rig.CatchUpAsync("orders", "later");

        Assert.Equal(
            ["r {\"id\":1}", "r {\"id\":2}", "c {\"id\":3}"], (await rig.ReadAsync("later")).Select(static record => record[..10]));
        await rig.ExpectAsync(["orders"], 2, "--table doesn't name it");
        await rig.ExecuteAsync($"ALTER PUBLICATION {rig.Slot} DROP TABLE later");
        await rig.ExpectAsync(["orders"], 0, "no longer follows public.later");
        Assert.DoesNotContain("later", (await rig.CatchUpAsync()).Error);
    }

    [Fact]
    public async Task A_standby_fences_nobody_and_takes_over()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using RunningPipe active = rig.Start();
        await active.SaysAsync("Following");
        int fencings = rig.Cluster.Faults.Count(ApiKey.InitProducerId);
        await using RunningPipe standby = rig.Start();
        await standby.SaysAsync("waits as a standby");
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1)");
        await active.UntilAsync(async () => (await rig.ReadAsync()).Length == 1);
        Assert.Equal(fencings, rig.Cluster.Faults.Count(ApiKey.InitProducerId));
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "list"], 0, $"{rig.Name}\tfrom-postgres\trunning");
        await using (var delete = new RunningPipe(rig.Cluster, ["pipe", "delete", rig.Name, "--database", rig.Url, "--yes"]))
            await delete.EndsAsync(1, "is running");

        await active.StopAsync();
        await rig.ExecuteAsync("INSERT INTO orders VALUES (2)");
        await standby.UntilAsync(async () => (await rig.ReadAsync()).Length >= 2);
        await standby.StopAsync();

        Assert.Equal(["c {\"id\":1}", "c {\"id\":2}"], (await rig.ReadAsync()).Select(static record => record[..10]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_pipe_survives_a_killed_database_and_waits_until_a_commit_is_visible()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        await using var rig = new SourceRig(await TestDatabase.CreateAsync(server), await Testing.TestCluster.StartAsync());
        rig.Url = rig.Url.Replace($":{server.Port}", $":{server.Port},localhost:{server.Port}");
        await rig.ExecuteAsync(SourceRig.Orders + "ALTER TABLE orders ALTER item SET STORAGE EXTERNAL");
        await rig.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("Following");

        await server.KillAsync();
        await pipe.SaysAsync("keeps trying");
        await server.StartAsync();
        await pipe.SaysAsync("running again");

        // The commit is in the WAL, but stays invisible while it waits for the standby.
        Task commit = rig.ExecuteAsync("INSERT INTO orders VALUES (1, repeat('x', 9000)); UPDATE orders SET id = 1");
        await pipe.UntilAsync(async () =>
            await rig.Database.QueryAsync("SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SELECT pg_current_snapshot(), CASE%'") is [_]);
        await rig.ExecuteAsync("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
        await commit;
        await pipe.UntilAsync(async () => (await rig.ReadAsync()).Length >= 2);

        Assert.Equal([9000, 9000], (await rig.ReadAsync()).Select(static record => record.Count('x')));
    }

    [Fact]
    public async Task A_slot_that_has_fallen_behind_as_in_a_crash_repeats_nothing()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await rig.CatchUpAsync();
        await rig.ExecuteAsync($"SELECT pg_copy_logical_replication_slot('{rig.Slot}', '{rig.Slot}_old')");
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1)");
        await rig.CatchUpAsync();
        await rig.WaitForIdleSlotAsync();
        await rig.ExecuteAsync($"SELECT pg_drop_replication_slot('{rig.Slot}')");
        await rig.ExecuteAsync($"SELECT pg_copy_logical_replication_slot('{rig.Slot}_old', '{rig.Slot}')");
        await rig.ExecuteAsync("INSERT INTO orders VALUES (2)");

        await rig.CatchUpAsync();

        Assert.Equal(["c {\"id\":1}", "c {\"id\":2}"], (await rig.ReadAsync()).Select(static record => record[..10]));
    }

    [Theory]
    [InlineData("database", "Cannot")]
    [InlineData("cluster", "The cluster does not respond.")]
    [InlineData("transaction", "Another process has taken over")]
    public async Task A_pipe_goes_on_after_it_has_lost_a_side(string side, string notice)
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("Following the changes"); // A copy that is resumed would also read the second row.
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1)");
        await pipe.SaysAsync("Moved 1 record. The slot holds");

        if (side == "database") await rig.Database.CutOffPipesAsync();
        else if (side == "cluster") await rig.Cluster.Brokers[0].PauseAsync();
        else rig.Cluster.Faults.On(ApiKey.EndTxn).Times(1).FailWith(ErrorCode.ProducerFenced);
        await rig.ExecuteAsync("INSERT INTO orders VALUES (2)");
        await pipe.SaysAsync(notice);
        if (side == "cluster") await rig.Cluster.Brokers[0].ResumeAsync();

        await pipe.SaysAsync("running again");
        await pipe.UntilAsync(async () => (await rig.ReadAsync()).Length >= 2);
        await pipe.StopAsync();
        Assert.Equal(["c {\"id\":1}", "c {\"id\":2}"], (await rig.ReadAsync()).Select(static record => record[..10]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_database_that_is_restored_with_its_slot_is_followed_only_if_it_has_lost_no_change()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        await using var rig = new SourceRig(new TestDatabase(server, "postgres"), await Testing.TestCluster.StartAsync());
        using var backup = new TemporaryDirectory();
        await rig.ExecuteAsync(SourceRig.Orders + "CREATE TABLE other (id int)");
        await rig.CatchUpAsync();
        await RestartAsync("cp -a \"$0\" \"$1\"");
        await rig.ExecuteAsync("INSERT INTO other SELECT generate_series(1, 100)");
        await rig.CatchUpAsync();

        await RestoreAndInsertAsync(id: 1, otherRows: 1000);
        await rig.CatchUpAsync();
        await RestoreAndInsertAsync(id: 2, otherRows: 10_000);

        await rig.ExpectAsync([], 1, "lost in a failover or a restore");
        await rig.ExpectAsync([], 1, "lost in a failover or a restore");
        Assert.Equal(["c {\"id\":1}"], (await rig.ReadAsync()).Select(static record => record[..10]));

        // The restored database writes more WAL than it has lost, so the position lies within its WAL again.
        async Task RestoreAndInsertAsync(int id, int otherRows)
        {
            await RestartAsync("rm -r \"$0\" && cp -a \"$1\" \"$0\"");
            await rig.ExecuteAsync($"INSERT INTO orders VALUES ({id})");
            await rig.ExecuteAsync($"INSERT INTO other SELECT generate_series(1, {otherRows})");
        }

        async Task RestartAsync(string script)
        {
            await server.KillAsync();
            SluiceProgram.Succeed("/bin/sh", ["-c", script, server.Folder, backup["data"]]);
            await server.StartAsync();
        }
    }

    /// <summary>Runs the pipe until one of its commits, which the cluster refuses. The records of that transaction are aborted.</summary>
    private static async Task StopAtCommitAsync(SourceRig rig, int skipped)
    {
        rig.Cluster.Faults.On(ApiKey.EndTxn).Skip(skipped).Times(1).FailWith(ErrorCode.TransactionalIdAuthorizationFailed);
        await rig.ExpectAsync([], 4);
    }
}
