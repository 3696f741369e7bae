using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>The pipe does no harm to the database, and stops where it would otherwise skip.</summary>
[Trait("Category", "Slow")]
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
            """);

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
        await RunningPipe.ExpectAsync(
            rig.Cluster, [.. rig.Command([]), "--dry-run"], 0, rig.TopicOf(), "max_slot_wal_keep_size is unlimited");

        Assert.Equal("0", await rig.CountOwnedAsync());
        await using KafkaClient client = rig.Cluster.CreateClient();
        Assert.Empty(await client.Admin.ListTopicsAsync());
    }

    [Fact]
    public async Task A_pipe_neither_stays_nor_becomes_a_synchronous_standby()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        await using var rig = new SourceRig(await TestDatabase.CreateAsync(server), await Testing.TestCluster.StartAsync());
        await rig.ExecuteAsync($"{SourceRig.Orders} ALTER DATABASE {rig.Name} SET synchronous_commit = local");
        await using RunningPipe pipe = rig.Start();
        await pipe.SaysAsync("Following");

        await rig.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await rig.ExecuteAsync("SELECT pg_reload_conf()");

        Assert.True(await pipe.WaitAsync() is { ExitCode: 1 } result && result.Error.Contains("matches the pipe"), pipe.Errors);
        await Until.TrueAsync(
            async () => await rig.Database.QueryAsync("SELECT 1 FROM pg_replication_slots WHERE active") is [], what: "an idle slot");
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

        Assert.Single(await rig.ReadAsync());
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
        await rig.DeleteAsync();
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

        ProgramResult result = await pipe.WaitAsync();
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("was dropped, renamed, made anew", result.Error);
    }
}
