using Sluice.Base.Lanes;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Background;
using Sluice.Server.Replicas.Relay;
using Sluice.Server.Runtime;
using Sluice.Server.Settings;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Server.Hosting;

/// <summary>
/// Stops a node cleanly: serve until other brokers lead (<see cref="Handover"/>), accept no more connections and requests, finish the
/// produce requests in progress, close the connections, wait for the controller's permission, close the logs, write the checkpoints and
/// the marker of a clean stop, close the metadata log, and unlock the directories.
/// <para>Each step runs on the lane that owns what it stops. If a disk fails, its directory gets no marker, and the next start recovers the
/// logs there. The other steps still happen.</para>
/// </summary>
internal sealed class NodeStop(
    NodeSeams seams, BrokerSettings settings, LogDirectories directories, NodeParts parts, Action<NodeState> setState)
{
    private Action? _onStopped;
    private Handover? _handover;
    private long _diskWaitLeftMs = settings.Cluster.StopTimeoutMs / 2; // for all calls of FinishRequests together

    /// <summary>Starts the first step. <paramref name="onStopped"/> is called on a lane after the last one.</summary>
    public void Start(Action onStopped)
    {
        _onStopped = onStopped;
        seams.Log.NodeStopping(settings.NodeId);
        parts.Scrubber.Stop(seams.Scheduler);
        setState(NodeState.PendingControlledShutdown);
        _handover = new Handover(
            settings, parts, onDrained => ProduceDrain.Start(parts.Network.Loops, () => FinishRequests(onDrained)), seams.Log);
        RelayDrain.Start(
            parts.Partitions.Relay!, settings.Cluster.StopTimeoutMs / 10, parts.Metadata.Lane,
            () => _handover.Start(() => ProduceDrain.Start(parts.Network.Loops, StopServing)));
    }

    private void StopServing()
    {
        if (parts.Network.AcceptorLane is { } acceptor) acceptor.Post(_ => StopAccepting(acceptor));
        else StopReading();
    }

    private void StopAccepting(Lane acceptor)
    {
        parts.Network.Acceptor.Close();
        seams.Scheduler.Stop(acceptor);
        StopReading();
    }

    private void StopReading() => OnLoops(static loop => loop.StopReading(), () => FinishRequests(Leave));

    /// <summary>
    /// Lets the produce requests end whose records are in the log, or soon will be. Otherwise their clients would get an error and send the
    /// records again, and those of producers that are not idempotent would be written twice.
    /// <para>Requests that still wait for other replicas are not waited for. If a disk stalls, the stop goes on after half of its time, so
    /// that other nodes can lead the partitions.</para>
    /// </summary>
    private void FinishRequests(Action onDone)
    {
        Lane metadata = parts.Metadata.Lane;
        ActionTimer? deadline = null;
        metadata.Post(lane =>
        {
            deadline = new ActionTimer(_ => EndRequests());
            lane.Arm(deadline, lane.Now.PlusMs(_diskWaitLeftMs));
        });

        // The lanes that a request passes, in this order. While one of the writers writes to a log, it also does what the loops submit.
        Lane[] writers = [parts.Replicas.Lane, parts.Housekeeping.Lane];
        Action<Action>[] steps =
        [
            parts.Network.Pool.Drain, CommitAndSend, writers.Drain, parts.DirectoryLanes.Drain, CommitAndSend, DrainFlushes,
            CommitAndSend,
        ];
        Run(0);

        void Run(int step)
        {
            if (step < steps.Length) steps[step](() => Run(step + 1));
            else metadata.Post(_ => EndRequests());
        }

        void EndRequests()
        {
            if (deadline is null) return; // the stop went on before
            _diskWaitLeftMs = Math.Max(0, deadline.Due.MsSince(metadata.Now));
            metadata.Disarm(deadline);
            deadline = null;
            onDone();
        }
    }

    private void CommitAndSend(Action onDone) => OnLoops(static loop => loop.CommitAndSend(), onDone);

    /// <summary>Runs <paramref name="action"/> on the lane of each loop, and then <paramref name="onDone"/> on one of them.</summary>
    private void OnLoops(Action<ProcessorLoop> action, Action onDone) =>
        parts.Network.Loops.RunOnLanes(static loop => loop.Lane, action, onDone);

    /// <summary>
    /// The controller lets the broker go only after the next heartbeat of each other one. Clients would wait that long for requests that
    /// this node no longer reads, so they are disconnected first.
    /// </summary>
    private void Leave() => OnLoops(static loop => loop.CloseAll(CloseReason.Stopping), () => _handover!.Leave(StopVitals));

    private void StopVitals() => parts.Vitals.Stop(CloseConnections);

    private void CloseConnections()
    {
        setState(NodeState.ShuttingDown);
        parts.Tiering?.Stop();
        parts.Partitions.Relay!.Stop();
        parts.Repairs.StopWork(() => parts.Replicas.Lane.Post(_ =>
        {
            parts.Fetchers.Close();
            parts.Ends.Stop();
            foreach (ProcessorLoop loop in parts.Network.Loops)
            {
                loop.Lane.Post(_ =>
                {
                    parts.Transactions.Of(loop).Close();
                    parts.ShareStates.ClientOf(loop).Close();
                });
            }
            CloseLoops();
        }));
    }

    private void CloseLoops() =>
        OnLoops(
            loop =>
            {
                loop.CloseAll(CloseReason.Stopping);
                seams.Scheduler.Stop(loop.Lane);
            },
            StopTasks);

    private void StopTasks() => parts.Mover.StopWork(() =>
        parts.Housekeeping.StopTasks(() => parts.Cleaner.StopWork(() => parts.Replicas.Stop(StopWriting))));

    /// <summary>
    /// Runs on the replica lane. Before the logs are closed, the directory lanes finish what they still have to write, and then the current
    /// flushes end: each also writes files of its partition, which must be on the disk before the marker of a clean stop.
    /// </summary>
    private void StopWriting(IReadOnlyList<PartitionLog>? logs)
    {
        seams.Scheduler.Stop(parts.Replicas.Lane);
        parts.DirectoryLanes.Drain(() =>
            LogFlusher.Drain(parts.LogFlushers, closesJournals: true, () => parts.Housekeeping.Lane.Post(lane => CloseLogs(logs, lane))));
    }

    private void DrainFlushes(Action onDone) => LogFlusher.Drain(parts.LogFlushers, closesJournals: false, onDone);

    /// <summary>Runs on the housekeeping lane, which may wait for the disk. Nobody else uses the logs any more.</summary>
    private void CloseLogs(IReadOnlyList<PartitionLog>? logs, Lane lane)
    {
        parts.Network.Pool.Stop(seams.Scheduler);
        parts.Network.ColdReads.Stop(seams.Scheduler);
        parts.DirectoryLanes.Stop(seams.Scheduler);
        parts.Groups.Lanes.Stop(seams.Scheduler);
        parts.Groups.Stop();
        parts.Transactions.Stop();
        parts.ShareStates.Stop();
        parts.Cleaner.Stop(seams.Scheduler);
        parts.Mover.Stop(seams.Scheduler);
        seams.Scheduler.Stop(parts.Repairs.Lane);
        foreach (LogFlusher flusher in parts.LogFlushers) flusher.Stop(seams.Scheduler);
        // If the start had not opened all logs yet, the checkpoints of the last run are still the right ones.
        if (logs is null) StopMetadata(lane);
        else new LogCloser(seams.Scheduler, logs, lane, closed => OnLogsClosed(closed, lane)).Start();
    }

    private void OnLogsClosed(IReadOnlyList<PartitionLog> closed, Lane lane)
    {
        parts.Housekeeping.WriteFinalCheckpoints(closed);
        long brokerEpoch = parts.Lifecycle.IsReportingLoss ? -1 : parts.Lifecycle.BrokerEpoch;
        foreach (LogDirectory directory in directories.Data)
        {
            if (!directory.IsOffline && !parts.Housekeeping.NeedsRecovery(directory)) WriteCleanMarker(directory, brokerEpoch);
        }
        StopMetadata(lane);
    }

    private void StopMetadata(Lane housekeeping)
    {
        seams.Scheduler.Stop(housekeeping);
        parts.Metadata.Stop(StopControllers);
    }

    /// <summary>Other members of the quorum needed the connections until now, so that one of them could take over.</summary>
    private void StopControllers()
    {
        if (parts.Controllers is { } controllers) controllers.Stop(Finish);
        else Finish();
    }

    private static void WriteCleanMarker(LogDirectory directory, long brokerEpoch)
    {
        try
        {
            directory.CleanShutdown.Write(brokerEpoch);
        }
        catch (DiskException failure)
        {
            directory.TakeOffline($"writing the marker of a clean stop failed: {failure.Message}", failure);
        }
    }

    private void Finish()
    {
        seams.Scheduler.Stop(parts.Metadata.Lane);
        parts.Security.Stop();
        directories.Dispose();
        setState(NodeState.NotRunning);
        _onStopped?.Invoke();
    }
}
