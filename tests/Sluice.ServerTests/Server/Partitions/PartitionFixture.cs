using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Replication.Isr;
using Sluice.Server.Network.Quotas;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;

namespace Sluice.Tests.Server.Partitions;

/// <summary>
/// A partition that this node leads, two processor loops, and the lane of the log directory. The test runs them step by step.
/// </summary>
internal sealed class PartitionFixture : IDirectoryLanes, IStagedBatchOwner, IDisposable
{
    private readonly ManualTimeProvider _time = new();
    private readonly LogFixture _log;

    public PartitionFixture(LogFixture? log = null, bool flushBeforeAck = false)
    {
        _log = log ?? new LogFixture();
        Log.Settings = Log.Settings with { FlushBeforeAck = flushBeforeAck };
        Scheduler = new SteppingScheduler(_time, new Prng(1, "partition"));
        Loop = Create("loop-0");
        OtherLoop = Create("loop-1");
        DirectoryLane = Create("append");
        Stage = new AppendCollector(_time);
        Partition = new Partition(LogFixture.Name, LogFixture.TopicId, _log.Log, new PartitionServices(this, _time)
        {
            LeaderThrottle = new ReplicationThrottle(samples: 11, windowSeconds: 1, _time),
            FollowerThrottle = new ReplicationThrottle(samples: 11, windowSeconds: 1, _time),
            OnLeadershipChanged = partition => LeaderEpochs.Add(partition.LeaderEpoch),
            RequestFlush = _ => FlushRequests++,
            OnIsrProposed = (_, proposal) => Proposals.Add(proposal),
        });
        Lead(epoch: 0);
    }

    public SteppingScheduler Scheduler { get; }

    /// <summary>The leader epoch after each change of the leadership.</summary>
    public List<int> LeaderEpochs { get; } = [];

    public int FlushRequests { get; private set; }

    /// <summary>What the leader has asked of the controller.</summary>
    public List<IsrProposal> Proposals { get; } = [];

    public Lane Loop { get; }

    public Lane OtherLoop { get; }

    public Lane DirectoryLane { get; }

    public AppendCollector Stage { get; }

    public Partition Partition { get; }

    public PartitionLog Log => _log.Log;

    public bool TakeAllWrites { get; set; }

    public bool IsDraining { get; set; }

    /// <summary>The results of the staged batches, in the order in which they were reported.</summary>
    public List<(int Slot, ErrorCode Error, AppendOutcome Outcome)> Results { get; } = [];

    public void Post(LogDirectory directory, ulong key, ILaneWork work) => DirectoryLane.Post(work);

    public void Lead(int epoch) => Partition.Lead(1, new PartitionAssignment(epoch, epoch, [1], [1], IsRecovering: false), Loop);

    /// <summary>Lets time pass, and runs all work. A lane reads the clock only in a step.</summary>
    public void Pass(long milliseconds)
    {
        _time.AdvanceMs(milliseconds);
        Loop.Post(static _ => { });
        Scheduler.RunUntilIdle();
    }

    /// <summary>Stages a batch as a processor loop does.</summary>
    public void Add(int slot, AppendCollector? stage = null)
    {
        BatchAppend batch = new Batch().Append();
        (stage ?? Stage).Add(Partition, batch, this, slot);
    }

    void IStagedBatchOwner.OnAppended(int slot, Partition partition, in BatchAppend batch, in AppendOutcome outcome) =>
        Results.Add((slot, batch.Error, outcome));

    public void Dispose() => _log.Dispose();

    private Lane Create(string name) =>
        Scheduler.Create(new LaneSettings(name), PassiveLaneOwner.Instance, transport: null, static (_, fault) => throw fault);
}
