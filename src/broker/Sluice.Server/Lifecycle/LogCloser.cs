using Sluice.Base.Lanes;
using Sluice.Server.Runtime;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Server.Lifecycle;

/// <summary>
/// Closes all logs when the node stops. All take a step of <see cref="LogClosing"/> before any takes the next, so that a directory with
/// many needs only few flushes. Otherwise each log needs some, and a file system can write those of several lanes together. If a log cannot
/// be closed, its directory goes offline.
/// </summary>
/// <param name="scheduler">Creates the lanes.</param>
/// <param name="logs">The logs to close. Nobody else may use them any more.</param>
/// <param name="caller">The lane on which <paramref name="onClosed"/> is called.</param>
/// <param name="onClosed">Receives the logs that were closed cleanly.</param>
internal sealed class LogCloser(
    IScheduler scheduler, IReadOnlyList<PartitionLog> logs, Lane caller, Action<IReadOnlyList<PartitionLog>> onClosed)
{
    private const int MaxLanes = 32;
    private const int LogsPerLane = 50;
    private const int LogsBeforeEarlyFlush = 1_000;

    private readonly LogClosing?[] _closings = new LogClosing?[logs.Count]; // null if a log has no further step
    private readonly LogDirectory[] _directories = [.. logs.Select(static log => log.Directory).Distinct()];
    private int[] _writtenLogs = []; // by directory
    private bool[] _isFlushed = [];
    private Lane[] _lanes = [];
    private bool _hasFinished;

    public void Start()
    {
        _writtenLogs = new int[_directories.Length];
        _isFlushed = new bool[_directories.Length];
        _lanes = new Lane[Math.Clamp(logs.Count / LogsPerLane, 1, MaxLanes)];
        for (int i = 0; i < _lanes.Length; i++)
            _lanes[i] = scheduler.Create(new LaneSettings($"closer-{i}"), PassiveLaneOwner.Instance, transport: null, OnLaneFailed);
        ForLogs(Begin, () => FlushDirectories(() => ForLogs(Rename, () => FlushDirectories(() => ForLogs(End, Finish)))));
    }

    private void Begin(int index, LogDirectory directory)
    {
        if (!directory.Space.HasRoomToClose()) directory.IsLeftUnclean = true;
        _closings[index] = logs[index].BeginClose(clean: !directory.IsLeftUnclean);
        if (_closings[index] is null) return;

        // The disk writes the records while the other lanes go on. Further early flushes would write the same inodes again and again.
        if (Interlocked.Increment(ref _writtenLogs[Array.IndexOf(_directories, directory)]) == LogsBeforeEarlyFlush)
            directory.TryFlushAll(LogsBeforeEarlyFlush);
    }

    private void Rename(int index, LogDirectory directory) => _closings[index]?.Rename(IsFlushed(directory));

    private void End(int index, LogDirectory directory) => _closings[index]?.End(IsFlushed(directory));

    private bool IsFlushed(LogDirectory directory) => _isFlushed[Array.IndexOf(_directories, directory)];

    private void FlushDirectories(Action onDone) => Share(_directories.Length, Flush, onDone);

    private void Flush(int index) => _isFlushed[index] = _directories[index].TryFlushAll(_writtenLogs[index]);

    private void ForLogs(Action<int, LogDirectory> step, Action onDone) => Share(logs.Count, index => Take(step, index), onDone);

    private void Take(Action<int, LogDirectory> step, int index)
    {
        PartitionLog log = logs[index];
        if (log.Directory.IsOffline) Abandon(index);
        try
        {
            step(index, log.Directory);
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.NotFound)
        {
            log.Directory.IsLeftUnclean = true; // somebody has deleted its files, which the next start must find out
            Abandon(index);
        }
        catch (Exception failure)
        {
            // A directory with a log that is not closed must not get the marker of a clean stop.
            log.Directory.TakeOffline($"closing {log.Partition} failed: {failure.Message}", failure);
            Abandon(index);
        }
    }

    private void Abandon(int index)
    {
        _closings[index]?.Abandon();
        _closings[index] = null;
    }

    /// <summary>Lets the lanes take the numbers below <paramref name="count"/> one by one. The last lane calls back.</summary>
    private void Share(int count, Action<int> work, Action onDone)
    {
        int lastTaken = -1;
        _lanes.RunOnLanes(static lane => lane, _ =>
        {
            for (int index; (index = Interlocked.Increment(ref lastTaken)) < count;) work(index);
        }, onDone);
    }

    /// <summary>Nobody knows which logs are closed then, so no directory may get its marker.</summary>
    private void OnLaneFailed(Lane lane, Exception failure)
    {
        foreach (LogDirectory directory in _directories) directory.TakeOffline($"closing the logs failed: {failure.Message}", failure);
        Finish();
    }

    private void Finish()
    {
        if (Interlocked.Exchange(ref _hasFinished, true)) return;
        foreach (Lane lane in _lanes) scheduler.Stop(lane);
        caller.Post(_ => onClosed([.. logs.Where(static log => !log.Directory.IsOffline)]));
    }
}
