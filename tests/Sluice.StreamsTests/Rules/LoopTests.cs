using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Hosting;
using Sluice.Streams;
using Sluice.Streams.Runtime;
using Sluice.Streams.State;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>When the loop commits out of turn. At the start of each test, two tasks have handled a record each, uncommitted.</summary>
public sealed class LoopTests : IAsyncLifetime
{
    private readonly PlayedLeader _leader = new("", "");
    private readonly StateFolder _folder = new("app", TimeProvider.System, NullLogger.Instance);
    private readonly CancellationTokenSource _stopping = new(SluiceProgram.Patience);
    private readonly ConcurrentQueue<string> _handled = [];
    private readonly PlayedCoordinator _coordinator;
    private readonly StreamsLoop _loop;
    private Task _running = Task.CompletedTask;

    public LoopTests()
    {
        _coordinator = new PlayedCoordinator(_leader.Broker);
        ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        var builder = new StreamsBuilder("app", SerdeRegistry.Default, services);
        builder.From<string, string>("in").Where(value => Handle(value)).To("out");
        var options = new StreamsOptions { CommitInterval = TimeSpan.FromHours(1) };
        (options.Retry.InPlaceAttempts, options.Retry.WhenExhausted) = (1, ExhaustedAction.StopHost);
        (options.Consumer.HeartbeatIntervalMs, options.Consumer.SessionTimeoutMs) = (20, 600_000);
        options.Producer.MaxBlockMs = options.Producer.TransactionTimeoutMs = 600_000;
        StreamsContext context = new(builder.Build(), options, _leader.Client, null!, services, TimeProvider.System, NullLogger.Instance)
        {
            PartitionCounts = new Dictionary<string, int> { ["in"] = 2 },
        };

        // On a slow machine, the topics are verified meanwhile. The loop goes on if that fails.
        var unreachable = Stub.Of<IAdminClient>((_, _) => throw new KafkaException(new Error(ErrorCode.RequestTimedOut, "", "")));
        _loop = new StreamsLoop(context, new InternalTopics(context with { Admin = unreachable }), _folder, CancellationToken.None);
    }

    public async ValueTask InitializeAsync()
    {
        _running = Task.Run(() => _loop.RunAsync(_stopping.Token));
        await WaitAsync(_loop.Watch.WaitForIdleTurnAsync(_stopping.Token));
        (_leader.Logs[0], _leader.Logs[1]) = ("a", "b");
        await WaitAsync(Until.TrueAsync(() => _handled.Count == 2, "both records are handled"));
        Assert.Empty(_coordinator.Commits);
    }

    [Fact]
    public async Task Work_is_committed_before_its_partition_goes_to_another_instance()
    {
        _coordinator.AddMember();

        await WaitAsync(Until.TrueAsync(() => _loop.Tasks.All.Count(task => task.IsActive) == 1, "one task has gone"));

        Assert.Equal(["in-0@1", "in-1@1"], _coordinator.Commits);
    }

    [Fact]
    public async Task No_task_commits_its_work_again_after_a_commit_that_only_seemed_to_fail()
    {
        _coordinator.Errors.Enqueue(ErrorCode.ProducerFenced);

        await WaitAsync(_loop.Watch.WaitForIdleTurnAsync(_stopping.Token));

        Assert.Equal(["in-0@1", "in-1@1"], _coordinator.Commits);
        Assert.Equal((2, 0), (_handled.Count, _coordinator.Errors.Count));
    }

    [Fact]
    public async Task All_work_before_a_record_that_stops_the_host_is_committed()
    {
        _leader.Logs[0] = "ax";

        await Assert.ThrowsAsync<StreamsFailedException>(() => _running);

        Assert.Equal(["in-0@1", "in-1@1"], _coordinator.Commits);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _loop.DisposeAsync();
        await _leader.DisposeAsync();
        _folder.Dispose();
        _stopping.Dispose();
    }

    /// <summary>Throws at once if the loop fails meanwhile.</summary>
    private async Task WaitAsync(Task condition) => await await Task.WhenAny(_running, condition);

    private bool Handle(string value)
    {
        if (value == "x") throw new InvalidOperationException("This record fails.");
        _handled.Enqueue(value);
        return false;
    }
}
