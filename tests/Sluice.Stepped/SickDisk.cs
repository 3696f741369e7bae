using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Stepped;

/// <summary>
/// Makes the disk of a running node hang or be slow, until <see cref="Heal"/>. An operation takes effect, and then keeps its lane waiting.
/// The node must not be killed meanwhile, and its disk must not have the rules of Windows, which need locks around operations.
/// </summary>
internal sealed class SickDisk : IDiskFaults, ILaneOwner, IDisposable
{
    private readonly SteppingScheduler _scheduler;
    private readonly SteppedMember _member;
    private readonly MemoryDisk _disk;
    private readonly IDiskFaults? _otherFaults;
    private readonly Action? _interleave;
    private readonly Func<DiskOperation, bool> _isHit;
    private readonly int? _delayMs;
    private readonly BlockableSteps _steps;
    private readonly Lane _lane;
    private readonly List<Wait> _waits = [];
    private bool _mustWait;
    private bool _isHealed;

    /// <param name="cluster">The cluster.</param>
    /// <param name="member">The node.</param>
    /// <param name="isHit">Chooses among the operations that change or flush something. Reads come from the page cache.</param>
    /// <param name="delayMs">How long each of them takes. Null if they hang.</param>
    public SickDisk(SteppedCluster cluster, SteppedMember member, Func<DiskOperation, bool> isHit, int? delayMs = null)
    {
        Check.That(!cluster.Options.HasWindowsRules);
        (_scheduler, _member, _disk, _isHit, _delayMs) = (cluster.Scheduler, member, member.Disk, isHit, delayMs);
        _steps = new BlockableSteps(_scheduler, member.Process!);
        _lane = _scheduler.Create(new LaneSettings("sick-disk"), this, transport: null, static (_, failure) => throw failure);
        (_otherFaults, _interleave) = (_disk.Faults, _disk.Interleave);
        (_disk.Faults, _disk.Interleave) = (this, AroundOperation);
    }

    /// <summary>Lets all waiting lanes go on.</summary>
    public void Heal()
    {
        _isHealed = true;
        while (_waits.Count > 0) _waits[0].Fire(_lane);
        Dispose();
    }

    public void Dispose()
    {
        (_disk.Faults, _disk.Interleave) = (_otherFaults, _interleave);
        _steps.Dispose();
        _scheduler.Stop(_lane);
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation)
    {
        bool isChange = operation.Kind is not
            (DiskOperationKind.Open or DiskOperationKind.Read or DiskOperationKind.ColdRead or DiskOperationKind.List);
        _mustWait |= isChange && !_isHealed && _steps.CanBlock && _isHit(operation);
        return _otherFaults?.Before(operation) ?? default;
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready)
    {
    }

    bool ILaneOwner.EndOfStep(Lane lane) => false;

    /// <summary>The disk asks for faults under its lock. So the lane waits only here, when it has released that.</summary>
    private void AroundOperation()
    {
        if (_mustWait)
        {
            _mustWait = false;
            FlushTurns.GiveUp(_member);
            _steps.Block(resume =>
            {
                _waits.Add(new Wait(this, resume));
                if (_delayMs is { } delayMs) _lane.Arm(_waits[^1], Clock.Now(_scheduler.Time).PlusMs(delayMs));
            });
        }
        _interleave?.Invoke();
    }

    private sealed class Wait(SickDisk disk, Action resume) : LaneTimer
    {
        public override void Fire(Lane lane)
        {
            disk._waits.Remove(this);
            resume();
        }
    }
}
