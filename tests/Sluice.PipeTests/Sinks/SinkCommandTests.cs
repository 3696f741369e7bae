using Sluice.Cli.Support.Terminals;
using Sluice.Pipes.Sinks;
using Sluice.PipeTests.Lake;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Sinks;

/// <summary>The command of a sink from its start to its deletion. The sink is a folder, which needs no server.</summary>
public sealed class SinkCommandTests : IAsyncLifetime
{
    private readonly LakeRig _lake = new();
    private TestCluster _cluster = null!;

    private string[] Pipe => ["pipe", "to-lake", "p", "--topic", "in", "--url", _lake.Folder];

    private string ClientId => new SinkIdentity("p", "in", $"file:///{_lake.Folder.TrimStart('/')}").ClientId;

    public async ValueTask InitializeAsync() =>
        _cluster = await TestCluster.StartAsync(static options => options.Topic("in", partitions: 2).LeapOverIdleTime = false);

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _lake.Dispose();
    }

    [Theory]
    [InlineData("--every", "1d")]
    [InlineData("--until-caught-up", "--timeout", "1m")]
    public async Task A_dry_run_counts_partitions_and_records_and_has_no_warning_for_flags_that_fit(params string[] flags)
    {
        await _cluster.Client.ProduceAsync("in", "k", "a");
        string url = $"file:///{_lake.Folder.TrimStart('/')}";

        ProgramResult result = await RunningPipe.ExpectAsync(_cluster, [.. Pipe, "--dry-run", .. flags], 0);

        Assert.Equal($"topic\tpartitions\trecords\ttarget\nin\t2\t1\t{url}\n", result.Out);
        Assert.Equal($"Would create the table {url}.\nWould store up to 1 record now. Nothing was changed.\n", result.Error);
    }

    [Fact]
    public async Task A_sink_decodes_as_it_is_told_and_is_listed_until_it_is_deleted_without_a_database()
    {
        await _cluster.Client.ProduceAsync("in", "k", 7);

        await RunningPipe.ExpectAsync(_cluster, [.. Pipe, "--value-as", "integer", "--until-caught-up"], 0);
        ProgramResult list = await RunningPipe.ExpectAsync(_cluster, ["pipe", "list"], 0, "\np\tto-lake\tstopped\t0\t\n");
        ProgramResult first = await RunningPipe.ExpectAsync(_cluster, ["pipe", "delete", "p", "--yes"], 0);

        Assert.Equal(["x6B|7"], await _lake.ReadAsync("_key", "value"));
        Assert.Equal("", list.Error);
        Assert.Equal(
            "The positions of \"p\" stay in its table, so that a pipe with this name never appends a record twice.\n"
                + "Deleted the group \"sluice-pipe.p\".\n",
            first.Error);
        await RunningPipe.ExpectAsync(_cluster, ["pipe", "delete", "p", "--yes"], 3, "There is no pipe \"p\".");
    }

    [Fact]
    public async Task A_folder_that_cannot_be_created_is_a_failure_and_no_outage()
    {
        await File.WriteAllTextAsync(_lake.Folder, "A file is in the way.", TestContext.Current.CancellationToken);

        await RunningPipe.ExpectAsync(
            _cluster, [.. Pipe[..^1], $"{_lake.Folder}/below"], 1, "The pipe needs a folder in which it can create files and hard links.");
    }

    [Theory]
    [InlineData(6_000, true)]
    [InlineData(45_000, true, "-X", "group.protocol=classic")]
    [InlineData(60_000, true, "-X", "session.timeout.ms=60000")]
    [InlineData(6_000, false, "-X", "max.partition.fetch.bytes=2000000")]
    public async Task A_sink_has_a_short_session_and_small_fetches_unless_the_user_has_a_setting_for_them(
        int sessionMs, bool hasSmallFetches, params string[] flags)
    {
        Task<ClientRequest> join = FindFirstAsync(ApiKey.JoinGroup), fetch = FindFirstAsync(ApiKey.Fetch);
        await using var pipe = new RunningPipe(_cluster, [.. Pipe, .. flags]);

        await pipe.UntilAsync(() => Task.FromResult(fetch.IsCompleted), step: TimeSpan.Zero);

        Assert.True(join.IsCompleted, "The sink uses the classic protocol.");
        Assert.Equal(ClientId, (await join).ClientId);
        Assert.Equal(sessionMs, (await join).ReadBody<JoinGroupRequest>().SessionTimeoutMs);
        Assert.Equal(hasSmallFetches, (await fetch).ReadBody<FetchRequest>().MaxBytes <= 1 << 20);
    }

    [Fact]
    public async Task Ctrl_C_stops_a_pipe_that_has_not_reached_its_cluster_yet()
    {
        FaultGate greeting = _cluster.Faults.On(ApiKey.ApiVersions).FromClient(ClientId).Times(int.MaxValue).Hold();
        await using var pipe = new RunningPipe(_cluster, Pipe);
        await pipe.UntilAsync(() => Task.FromResult(greeting.Entered.IsCompleted), step: TimeSpan.Zero);

        ProgramResult result = await pipe.StopAsync();

        Assert.Equal((130, "", ""), (result.ExitCode, result.Out, result.Error));
    }

    [Fact]
    public async Task A_pipe_that_has_reached_its_cluster_plans_no_more_notices_that_it_waits_for_it()
    {
        const int NextCheckMs = 250;
        var clock = new StillClock();
        FaultGate greeting = _cluster.Faults.On(ApiKey.ApiVersions).FromClient(ClientId).Hold();
        await using var pipe = new RunningPipe(_cluster, Pipe, waits: new Waits(TextWriter.Null, clock));
        await pipe.UntilAsync(() => Task.FromResult(greeting.Entered.IsCompleted), step: TimeSpan.Zero);
        Assert.True(clock.HasTimerIn(NextCheckMs));

        greeting.Release();
        await pipe.UntilAsync(() => Task.FromResult(_cluster.Faults.Count(ApiKey.JoinGroup) > 0), step: TimeSpan.Zero);

        Assert.False(clock.HasTimerIn(NextCheckMs));
    }

    private Task<ClientRequest> FindFirstAsync(ApiKey api)
    {
        var first = new TaskCompletionSource<ClientRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        _cluster.Faults.Requested += request =>
        {
            if (request.Api == api) first.TrySetResult(request);
        };
        return first.Task;
    }
}
