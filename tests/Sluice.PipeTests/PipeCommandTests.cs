using System.Net;
using System.Net.Sockets;
using Sluice.PipeTests.FromPostgres;
using Sluice.PipeTests.ToPostgres;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests;

public sealed class PipeCommandTests
{
    [Fact]
    public async Task A_cluster_without_pipes_says_how_to_start_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();

        await RunningPipe.ExpectAsync(cluster, ["pipe", "list"], 0, "There are no pipes.");
    }

    [Theory]
    [InlineData("delete", "p", "postgres://app:secret@127.0.0.1/shop")]
    [InlineData("delete", "postgres://app:secret@127.0.0.1/shop", "--yes")]
    [InlineData("list", "--database=postgres://127.0.0.1/shop?password=secret", "--color=never")]
    public async Task A_URL_in_the_wrong_place_is_not_repeated(string command, string first, string second)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();

        ProgramResult result = await RunningPipe.ExpectAsync(cluster, ["pipe", command, first, second], 2);

        Assert.DoesNotContain("secret", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "--interval must be between", "--interval", "0ms")]
    [InlineData(2, "--interval must be between", "--interval", "25h")]
    [InlineData(2, "--metrics takes HOST:PORT", "--metrics", "9404")]
    [InlineData(0, "--timeout has no effect", "--timeout", "1m", "--interval", "1ms", "--dry-run")]
    [InlineData(0, "Nothing was changed", "--interval", "1d", "--dry-run", "--metrics", "9404")]
    public async Task The_flags_of_all_pipes_are_checked(int exitCode, string message, params string[] flags)
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");

        await RunningPipe.ExpectAsync(rig.Cluster, rig.Command(flags), exitCode, message);
    }

    [Theory]
    [InlineData(GroupKind.Classic, "sluice-pipe.p:in:")]
    [InlineData(GroupKind.Consumer, "sluice-pipe.p:in:", "-X", "group.protocol=consumer")]
    [InlineData(GroupKind.Classic, "mine", "-X", "client.id=mine")]
    public async Task A_sink_joins_its_group_with_its_own_defaults_unless_the_user_sets_others(
        GroupKind kind, string clientId, params string[] flags)
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");
        await rig.SendAsync("{'v':1}");
        await using RunningPipe pipe = rig.Start(flags);
        GroupDescription group = null!;
        await rig.WaitForRowsAsync(pipe, "1");

        await pipe.UntilAsync(async () => (group = await rig.Client.Admin.DescribeGroupAsync("sluice-pipe.p")).Members is [_]);

        Assert.Equal(kind, group.Kind);
        Assert.StartsWith(clientId, group.Members[0].ClientId);
    }

    [Fact]
    public async Task The_list_has_sources_and_sinks_by_name_and_no_other_group()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "CREATE TABLE copy (LIKE orders)");
        ProgramResult first = await rig.CatchUpAsync();
        string[] sink = ["pipe", "to-postgres", "z", "--database", rig.Url, "--topic", rig.TopicOf(), "--table", "copy"];
        await RunningPipe.ExpectAsync(rig.Cluster, [.. sink, "--until-caught-up"], 0);
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1)");
        await rig.CatchUpAsync();
        await RunningPipe.ExpectAsync(rig.Cluster, ["consume", rig.TopicOf(), "--group", "other", "-n", "1"], 0);

        await Until.TrueAsync(
            async () => (await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "list"], 0)).Out.EndsWith(
                $"lagBytes\n{rig.Name}\tfrom-postgres\tstopped\t\t\nz\tto-postgres\tstopped\t2\t\n"),
            pauseMs: 100, what: "both pipes are listed as stopped");

        Assert.Contains("Copying public.orders.", first.Error);
        Assert.DoesNotContain("Following", first.Error);
    }

    [Fact]
    public async Task A_topic_whose_name_leaves_no_room_for_that_of_its_dead_letters_is_refused()
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");
        string topic = new('x', 249);
        await rig.Client.Admin.CreateTopicAsync(topic, partitions: 1);

        string[] command = [.. rig.Command("--dead-letters").Select(word => word == "in" ? topic : word)];

        await RunningPipe.ExpectAsync(rig.Cluster, command, 2, "The dead letters can't go to");
    }

    [Fact]
    public async Task The_pages_describe_the_pipe_and_a_busy_address_is_an_error()
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");
        using var busy = new TcpListener(IPAddress.Loopback, 0);
        busy.Start();
        await RunningPipe.ExpectAsync(rig.Cluster, rig.Command("--metrics", $"{busy.LocalEndpoint}"), 1, "Choose another address");
        await rig.SendAsync("{'v':1}", "{'v':2}", "not JSON");
        await using RunningPipe pipe = rig.Start("--metrics", "127.0.0.1:0", "--dead-letters");
        await pipe.SaysAsync("Moved 2 records. The lag is 0.");

        string metrics = await pipe.GetAsync("/metrics");

        string[] lines =
        [
            "# TYPE sluice_pipe_records_total counter\nsluice_pipe_records_total{pipe='p',topic='in'} 2",
            "sluice_pipe_dead_letters_total{pipe='p',topic='in'} 1",
            "# TYPE sluice_pipe_lag_records gauge\nsluice_pipe_lag_records{pipe='p',topic='in'} 0",
            "sluice_pipe_blocked_partitions{pipe='p'} 0", "sluice_pipe_retries_total{pipe='p'}", "process_cpu_seconds_total",
        ];
        Assert.All(lines, line => Assert.Contains(line.Replace('\'', '"'), metrics));
        await pipe.UntilAsync(async () => (await pipe.GetAsync("/metrics")).Contains("sluice_pipe_healthy{pipe=\"p\"} 1"));
        Assert.Equal("200 The pipe is alive.", await pipe.GetAsync("/health/live"));
        Assert.StartsWith("404", await pipe.GetAsync("/"));
    }

    [Fact]
    public async Task A_pipe_that_must_catch_up_gives_up_when_the_cluster_sends_nothing_for_too_long()
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");
        await rig.SendAsync("{'v':1}");
        FaultGate fetches = rig.Cluster.Faults.On(ApiKey.Fetch).Hold();
        await using RunningPipe pipe = rig.Start("--until-caught-up", "--timeout", "1h", "--interval", "1h");
        await fetches.Entered;

        await pipe.UntilAsync(() => Task.FromResult(pipe.Errors.Contains("stuck")), TimeSpan.FromHours(1));

        await pipe.EndsAsync(5, "The same command goes on from here.");
    }

    [Fact]
    public async Task An_error_of_the_database_ends_the_command_with_its_exit_code()
    {
        await using SinkRig rig = await SinkRig.StartAsync("CREATE TABLE t (v int)");
        string[] delete = ["pipe", "delete", "p", "--database", $"{rig.Database.Url}_typo?connect_timeout=600", "--yes"];

        await RunningPipe.ExpectAsync(rig.Cluster, delete, 3, $"Cannot find the database \"{rig.Database.Name}_typo\"");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void The_program_fails_at_once_if_nothing_listens_at_the_address_of_the_database()
    {
        string url = $"postgres://app:secret@127.0.0.1:{ServerProperties.FreePort()}/shop";

        ProgramResult result = SluiceProgram.Run("pipe", "to-postgres", "p", "--database", url, "--topic", "in", "--table", "t");

        Assert.Equal(5, result.ExitCode);
        Assert.Contains("Check the address in --database", result.Error);
        Assert.DoesNotContain("secret", result.Error);
    }
}
