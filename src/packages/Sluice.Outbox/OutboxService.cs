using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Sluice.Outbox;

/// <summary>Runs the loops of an outbox while the host runs. They don't wait for each other, and no failure ends them.</summary>
internal sealed class OutboxService(
    OutboxOptions options, Func<IProducer<byte[], byte[]>> getProducer, PollTimer poll, OutboxMetrics metrics, ILogger log)
    : IHostedLifecycleService, IDisposable
{
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CleanUpInterval = TimeSpan.FromMinutes(1);

    /// <summary>How long the start of the host waits to learn who has the lease. A database that is down must not keep it back.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(5);

    private readonly RelayLease _lease = new(options, log);
    private readonly CancellationTokenSource _stopping = new(); // nothing new is begun
    private readonly CancellationTokenSource _aborted = new(); // nothing is waited for
    private readonly List<Task> _loops = [];
    private string? _loggedConflict;

    private TimeSpan RenewalInterval => options.LeaseDuration / 4;

    /// <summary>Other hosted services may add events when they start, so the lease is read before that.</summary>
    public Task StartingAsync(CancellationToken cancellationToken) =>
        options.Cluster is { } cluster ? TryBrieflyAsync(cluster.ReadLeaseAsync, cancellationToken) : Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        if (options.Cluster is { } cluster)
        {
            // Of two hosts that start together, the one that gets no lease must know that before its application goes on.
            if (options.RunRelay) await TryBrieflyAsync(token => ClaimLeaseAsync(cluster, token), cancellationToken).ConfigureAwait(false);
            Repeat("read the lease", () => WatchLeaseAsync(cluster));
        }
        Repeat("read its status", ReadStatusAsync);
        if (!options.RunRelay) return;
        var relay = new Relay(options, getProducer(), MaySend, metrics, log, isForRetries: false);
        var retries = new Relay(options, getProducer(), MaySend, metrics, log, isForRetries: true);
        options.TestClock?.OnRelayStarted(new EventTable(options), _stopping.Token);
        Repeat("renew its lease", RenewLeaseAsync, firstPause: _lease.IsHeld ? RenewalInterval : TimeSpan.Zero);
        Repeat("publish events", () => PublishAsync(relay));
        Repeat("publish failed events", () => RetryAsync(retries));
        Repeat("clean up the inbox", CleanUpAsync);
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the events that are under way, so that the next relay doesn't repeat them. The others stay for it.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration abort = cancellationToken.Register(_aborted.Cancel);
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_loops).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // If this fails, the lease expires. The driver of SQLite waits for a lock in the caller's thread, and ignores the token.
        await Task.Run(() => _lease.ReleaseAsync(cancellationToken), cancellationToken).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The sources have no timers, and are not disposed of because the loops may still use them.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _aborted.Cancel();
    }

    /// <summary>The loops repeat the step, and report its failures. SQLite's driver waits in the caller's thread.</summary>
    private static async Task TryBrieflyAsync(Func<CancellationToken, Task> step, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StartLimit);
        CancellationToken token = limit.Token;
        await Task.Run(RunUntracedAsync, token).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task RunUntracedAsync()
        {
            Activity.Current = null;
            using var untraced = new UntracedScope();
            await step(token).ConfigureAwait(false);
        }
    }

    private bool MaySend() => _lease.IsHeld && !_stopping.IsCancellationRequested;

    private void Repeat(string work, Func<Task> step, TimeSpan firstPause = default) => _loops.Add(Task.Run(async () =>
    {
        Activity.Current = null; // Events must not join the trace that happened to start the host.
        await PauseAsync(firstPause).ConfigureAwait(false);
        for (long failures = 0; !_stopping.IsCancellationRequested;)
        {
            try
            {
                using var untraced = new UntracedScope();
                await step().ConfigureAwait(false);
                failures = 0;
            }
            catch (Exception failure) when (!_stopping.IsCancellationRequested)
            {
                if (long.IsPow2(++failures)) log.DatabaseFailed(work, failures, failure.Message);
                await PauseAsync(options.RetryInterval).ConfigureAwait(false);
            }
        }
    }));

    private Task PauseAsync(TimeSpan time) => Task.Delay(time, _stopping.Token);

    private async Task PublishAsync(Relay relay)
    {
        long start = Stopwatch.GetTimestamp();
        bool hasPublished = await relay.PublishAsync(_aborted.Token).ConfigureAwait(false);
        options.TestClock?.OnPolled(start, hasCaughtUp: hasPublished && !relay.IsBehind);
        if (hasPublished)
        {
            if (relay.IsBehind) return;
            poll.Wake();
        }
        else
        {
            // It takes long to find nothing among many blocked events. That must not keep the database busy.
            await PauseAsync(Stopwatch.GetElapsedTime(start)).ConfigureAwait(false);
        }
        await poll.WaitAsync(_stopping.Token).ConfigureAwait(false);
    }

    private async Task RetryAsync(Relay retries)
    {
        if (await retries.PublishAsync(_aborted.Token).ConfigureAwait(false)) poll.Wake();
        else await PauseAsync(options.RetryInterval).ConfigureAwait(false);
    }

    private async Task RenewLeaseAsync()
    {
        if (await _lease.RenewAsync(_aborted.Token).ConfigureAwait(false)) poll.Wake();
        await PauseAsync(RenewalInterval).ConfigureAwait(false);
    }

    private async Task ClaimLeaseAsync(ClusterGuard cluster, CancellationToken cancellationToken)
    {
        await cluster.LearnClusterAsync(cancellationToken).ConfigureAwait(false);
        await _lease.RenewAsync(cancellationToken).ConfigureAwait(false);
        await cluster.ReadLeaseAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task WatchLeaseAsync(ClusterGuard cluster)
    {
        await cluster.LearnClusterAsync(_stopping.Token).ConfigureAwait(false);
        await cluster.ReadLeaseAsync(_stopping.Token).ConfigureAwait(false);
        string? conflict = cluster.Conflict;
        if (conflict is not null && conflict != _loggedConflict) log.RelayHasOtherCluster(conflict);
        _loggedConflict = conflict;
        await PauseAsync(options.RetryInterval).ConfigureAwait(false);
    }

    private async Task CleanUpAsync()
    {
        if (!_lease.IsHeld)
            await PauseAsync(options.RetryInterval).ConfigureAwait(false);
        else if (!await new Inbox(options).DeleteOldAsync(_stopping.Token).ConfigureAwait(false))
            await PauseAsync(CleanUpInterval).ConfigureAwait(false);
    }

    private async Task ReadStatusAsync()
    {
        await metrics.RefreshAsync(_stopping.Token).ConfigureAwait(false);
        await PauseAsync(StatusInterval).ConfigureAwait(false);
    }
}
