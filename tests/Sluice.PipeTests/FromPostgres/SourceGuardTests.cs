using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>The pipe does no harm to the database, and stops where it would otherwise skip.</summary>
public sealed class SourceGuardTests
{
    [Fact]
    public async Task Tables_that_publishing_would_break_are_rejected_before_anything_is_created()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + """
            CREATE TABLE bare (id int); CREATE TABLE late (id int PRIMARY KEY DEFERRABLE); CREATE UNLOGGED TABLE quick (id int PRIMARY KEY);
            CREATE TABLE made (a int, id int GENERATED ALWAYS AS (a) STORED PRIMARY KEY);
            CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF parts DEFAULT;
            ALTER TABLE part REPLICA IDENTITY NOTHING
            """, hasPositionTopic: false);

        await rig.ExpectAsync(
            ["public.*"], 1, "public.bare has no primary key", "public.late is deferrable", "public.quick is unlogged",
            "public.made has a generated column", "ALTER TABLE public.part REPLICA IDENTITY DEFAULT;");
        await rig.ExpectAsync(["Order"], 3, "The database has no table Order.");
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        string[] registry = ["--registry", $"http://{silent.LocalEndpoint}", "-X", "schema.registry.request.timeout.ms=100"];
        await using (var avro = new RunningPipe(rig.Cluster, [.. rig.Command([]), "--format", "avro", "--until-caught-up", .. registry]))
            Assert.Contains("registry", (await avro.WaitAsync()).Error);
        await RunningPipe.ExpectAsync(rig.Cluster, [.. rig.Command([]), "--format", "avro"], 3, "No broker has an address");
        await rig.RunAsync(["--dry-run"], 0, $"{rig.TopicOf()}\tcopy", "Would create", "max_slot_wal_keep_size is unlimited");

        Assert.Equal("0", await rig.CountOwnedAsync());
        await using KafkaClient client = rig.Cluster.CreateClient();
        Assert.Empty(await client.Admin.ListTopicsAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_pipe_neither_stays_nor_becomes_a_synchronous_standby()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        await using var rig = new SourceRig(await TestDatabase.CreateAsync(server), await Testing.TestCluster.StartAsync());
        await rig.ExecuteAsync($"{SourceRig.Orders} ALTER DATABASE {rig.Database.Name} SET synchronous_commit = local");
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("Following");

        await rig.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await rig.ExecuteAsync("SELECT pg_reload_conf()");

        await pipe.EndsAsync(1, "matches the pipe");
        await rig.WaitForIdleSlotAsync();
        await rig.DeleteAsync();
        await rig.ExpectAsync([], 1, "ALTER SYSTEM SET synchronous_standby_names = 'STANDBY';");
        Assert.Equal("0", await rig.CountOwnedAsync());
    }

    [Fact]
    public async Task The_sql_in_the_messages_gives_a_user_all_that_the_pipe_needs()
    {
        await using SourceRig rig = await SourceRig.StartAsync(
            SourceRig.Orders + "INSERT INTO orders VALUES (1, 'tea'); ALTER TABLE orders ENABLE ROW LEVEL SECURITY");
        await rig.ExecuteAsync($"CREATE ROLE {rig.Name} LOGIN");
        rig.Url = rig.Database.UrlFor(rig.Name);

        ProgramResult first = await rig.ExpectAsync([], 4, "ALTER ROLE");
        await rig.ExecuteAsync(first.Error[first.Error.IndexOf("ALTER ROLE")..]);
        ProgramResult second = await rig.ExpectAsync([], 4, "BYPASSRLS", "CREATE PUBLICATION");
        Assert.Equal("0", await rig.CountOwnedAsync());
        await rig.ExecuteAsync(second.Error[second.Error.IndexOf("GRANT")..]);
        await rig.CatchUpAsync();
        await rig.ExecuteAsync($"CREATE TABLE later (id int PRIMARY KEY); GRANT SELECT ON later TO {rig.Name}");
        ProgramResult third = await rig.ExpectAsync(["orders", "later"], 4, "BEGIN; LOCK public.later IN SHARE MODE; ALTER PUBLICATION");
        await rig.ExecuteAsync(third.Error[third.Error.IndexOf("BEGIN")..]);
        await rig.CatchUpAsync("orders", "later");

        Assert.Single(await rig.ReadAsync());
        await rig.DeleteAsync(0, "Deleted the replication slot", $"That user can run: DROP PUBLICATION {rig.Slot};");
        Assert.Equal("1", await rig.CountOwnedAsync());
    }

    [Theory]
    [InlineData("SELECT pg_drop_replication_slot('SLOT')", "is gone")]
    [InlineData("SELECT pg_replication_slot_advance('SLOT', pg_current_wal_flush_lsn())", "is ahead of the pipe's position")]
    [InlineData("DROP TABLE orders; " + SourceRig.Orders, "made anew")]
    [InlineData("ALTER PUBLICATION SLOT DROP TABLE orders; ALTER PUBLICATION SLOT ADD TABLE orders", "removed from the publication")]
    [InlineData("ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD PRIMARY KEY (id, item)", "The primary key")]
    public async Task A_gap_in_the_database_stops_the_pipe(string damage, string message)
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1, 'tea')");
        await rig.WaitForIdleSlotAsync();
        await rig.ExecuteAsync(damage.Replace("SLOT", rig.Slot));

        await rig.ExpectAsync([], 1, message, $"sluice pipe delete {rig.Name}");

        Assert.Empty(await rig.ReadAsync());
    }

    [Theory]
    [InlineData("DROP TABLE extra")]
    [InlineData("ALTER TABLE extra RENAME TO other")]
    public async Task A_pattern_lets_go_of_a_table_that_is_gone_only_after_a_start_without_it(string removal)
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "CREATE TABLE extra (id int PRIMARY KEY)");
        await rig.CatchUpAsync("public.*");
        await rig.ExecuteAsync("INSERT INTO extra VALUES (1); INSERT INTO orders VALUES (1, 'tea')");
        await rig.ExecuteAsync(removal);

        await rig.ExpectAsync(["public.*"], 1, "public.extra was dropped, renamed", "name the other tables instead");
        await rig.ExpectAsync(["orders"], 0, "no longer follows public.extra");
        await rig.CatchUpAsync("public.*");

        Assert.Single(await rig.ReadAsync());
    }

    [Fact]
    public async Task After_a_lost_topic_or_position_the_pipe_starts_again_as_its_message_says()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "INSERT INTO orders VALUES (1, 'tea')");
        await using KafkaClient client = rig.Cluster.CreateClient();
        await rig.CatchUpAsync();
        await client.Admin.DeleteTopicAsync(rig.TopicOf());
        await client.Admin.CreateTopicAsync(rig.TopicOf(), partitions: 1);
        await rig.ExpectAsync([], 1, "was deleted or made anew");
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", rig.Name, "--database", rig.Url], 2, "--yes");
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", rig.Name, "--yes"], 2, "has a replication slot in its database");
        Assert.Equal(
            $"Deleted the replication slot {rig.Slot}.\nDeleted the publication {rig.Slot}.\n"
                + $"Deleted the position in the topic __sluice_pipe.{rig.Name}.\n",
            (await rig.DeleteAsync()).Error);
        Assert.Equal("0", await rig.CountOwnedAsync());
        await rig.DeleteAsync(3, "There is no pipe");
        await rig.CatchUpAsync();

        await client.Admin.DeleteTopicAsync($"__sluice_pipe.{rig.Name}");
        await rig.ExpectAsync([], 1, "position is gone");
        await rig.DeleteAsync();
        await rig.CatchUpAsync();

        const string Row = """r {"id":1} null {"id":1,"item":"tea"}""";
        Assert.Equal([Row, "t {} null null", Row], await rig.ReadAsync());
    }

    [Fact]
    public async Task A_running_pipe_advances_its_idle_slot_and_stops_when_its_table_is_swapped()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("Following");
        await rig.ExecuteAsync("CREATE TABLE other (LIKE orders INCLUDING ALL)");
        string lsn = (await rig.Database.QueryAsync("SELECT pg_current_wal_lsn()"))[0];
        await pipe.UntilAsync(async () => await rig.Database.QueryAsync(
            $"SELECT confirmed_flush_lsn >= '{lsn}' FROM pg_replication_slots WHERE slot_name = '{rig.Slot}'") is ["t"]);

        await rig.ExecuteAsync("ALTER TABLE orders RENAME TO old; ALTER TABLE other RENAME TO orders");

        await pipe.EndsAsync(1, "was dropped, renamed, made anew");
    }

    [Theory]
    [InlineData("NAME.public.orders", "was deleted or made anew")]
    [InlineData("__sluice_pipe.NAME", "position is gone")]
    public async Task A_running_pipe_stops_when_one_of_its_topics_is_made_anew(string topic, string message)
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using KafkaClient client = rig.Cluster.CreateClient();
        await using var pipe = new RunningPipe(rig.Cluster, [.. rig.Command([]), "--metrics", "127.0.0.1:0"]);
        await pipe.UntilAsync(async () => (await pipe.GetAsync("/metrics")).Contains("sluice_pipe_slot_wal_bytes"));
        Assert.Contains("sluice_pipe_lag_bytes{", await pipe.GetAsync("/metrics"));

        await client.Admin.DeleteTopicAsync(topic.Replace("NAME", rig.Name));
        await client.Admin.EnsureTopicAsync(topic.Replace("NAME", rig.Name), partitions: 1);

        await pipe.EndsAsync(1, message);
    }

    [Theory]
    [InlineData("ALTER item SET NOT NULL, REPLICA IDENTITY USING INDEX other", "REPLICA IDENTITY DEFAULT")]
    [InlineData("REPLICA IDENTITY FULL; ALTER TABLE orders RENAME id TO former", "RENAME former TO id")]
    public async Task A_change_from_a_time_when_the_table_had_another_key_stops_the_pipe(string change, string undo)
    {
        await using SourceRig rig = await SourceRig.StartAsync(
            "CREATE TABLE orders (id int PRIMARY KEY, item text NOT NULL CONSTRAINT other UNIQUE)");
        await rig.CatchUpAsync();
        await rig.ExecuteAsync($"ALTER TABLE orders {change}; INSERT INTO orders VALUES (1, 'tea'); ALTER TABLE orders {undo}");

        await rig.ExpectAsync([], 1, "The primary key or the replica identity of public.orders has changed");
    }

    [Fact]
    public async Task A_publication_that_leaves_out_changes_is_mended_by_the_statement_in_the_message()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await rig.ExecuteAsync($"CREATE PUBLICATION {rig.Slot} WITH (publish = 'insert')");

        ProgramResult refusal = await rig.ExpectAsync([], 1, "must list its tables");
        await rig.ExecuteAsync(refusal.Error[refusal.Error.IndexOf("ALTER PUBLICATION")..]);

        await rig.CatchUpAsync();
    }

    [Fact]
    public async Task A_pipe_keeps_to_its_database_and_its_format()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using TestDatabase other = await SharedPostgres.CreateDatabaseAsync();
        await rig.CatchUpAsync();
        await rig.RunAsync(["--format", "avro"], 2, "writes json, and a topic can't mix formats");

        rig.Url = other.Url;
        await rig.ExpectAsync([], 1, $"belongs to the database \"{rig.Database.Name}\"");
        await rig.DeleteAsync(1, $"belongs to the database \"{rig.Database.Name}\"");

        rig.Url = rig.Database.Url;
        await rig.WaitForIdleSlotAsync();
        await rig.ExecuteAsync($"SELECT pg_drop_replication_slot('{rig.Slot}')");
        await rig.RunAsync(["--dry-run"], 1, "is gone");
        await rig.DeleteAsync(0, "There is no replication slot", "Deleted the publication", "Deleted the position");
    }

    [Theory]
    [InlineData("pipe", "{")]
    [InlineData("table/t", "null")]
    public async Task A_position_that_cannot_be_read_stops_the_pipe_but_not_the_list(string key, string value)
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await using KafkaClient client = rig.Cluster.CreateClient();
        await client.ProduceAsync($"__sluice_pipe.{rig.Name}", key, value);

        await rig.ExpectAsync([], 1, "can't be read", "sluice pipe delete");
        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "list"], 0, $"{rig.Name}\tfrom-postgres\tunknown");
    }

    [Fact]
    public async Task A_record_that_its_topic_refuses_stops_the_pipe_with_the_settings_to_raise()
    {
        await using SourceRig rig = await SourceRig.StartAsync(
            SourceRig.Orders + "INSERT INTO orders SELECT 1, string_agg(md5(i::text), '') FROM generate_series(1, 640) i");
        await RunningPipe.ExpectAsync(rig.Cluster, ["topic", "create", rig.TopicOf(), "--config", "max.message.bytes=5000"], 0);

        await rig.ExpectAsync([], 1, "A record of 20", $"for {rig.TopicOf()} is too large", "max.message.bytes");
    }
}
