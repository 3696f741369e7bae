using System.Runtime.InteropServices;
using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Health;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;
using Sluice.Storage.Disks;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Background;

/// <summary>
/// Group commit for the partitions of one directory: a round takes all that wait, and makes their new records durable with one flush of
/// the <see cref="FlushJournal"/>. Those that come meanwhile make the next round, so nobody waits for a timer. A round writes no file of
/// a log, so it may overlap with a flush that a log does alone.
/// </summary>
internal sealed class SharedFlusher : ILaneWork
{
    /// <summary>Linux has written most pages of this age by itself, so retiring a journal file then adds few writes.</summary>
    private const long MaxFileAgeMs = 30_000;

    private readonly Lock _gate = new();
    private readonly LogDirectory _directory;
    private readonly FlushJournal _journal;
    private readonly TimeProvider _time;
    private readonly IoWatch _io;
    private readonly Action<Partition> _flushAlone;
    private readonly ActionTimer _ageTimer;
    private readonly List<Partition> _taken = [];
    private readonly List<LogTail> _tails = []; // one for each of the taken partitions
    private readonly WakeList _wake = new();
    private List<Partition> _waiting = []; // guarded by the gate
    private List<Partition> _round = [];
    private bool _isFileOld;
    private bool _isClosed;

    public SharedFlusher(
        IScheduler scheduler, IoWatch io, LogDirectory directory, Action<Partition> flushAlone, Action<Lane, Exception> fault)
    {
        (_directory, _journal, _time, _io, _flushAlone) = (directory, directory.StartJournal(), scheduler.Time, io, flushAlone);
        Lane = scheduler.Create(new($"flusher-{directory.Path}-shared"), PassiveLaneOwner.Instance, transport: null, fault);
        RetiringLane = scheduler.Create(new($"journal-{directory.Path}"), PassiveLaneOwner.Instance, transport: null, fault);
        _ageTimer = new ActionTimer(_ =>
        {
            _isFileOld = true;
            SealIfDue();
        });
    }

    public Lane Lane { get; }

    /// <summary>Flushes the segments of a sealed journal file. No request waits for it.</summary>
    public Lane RetiringLane { get; }

    public Histogram Times { get; } = new();

    /// <summary>Puts partitions into the same round. Can be called from any lane.</summary>
    public void Add(ReadOnlySpan<Partition> partitions)
    {
        if (partitions.IsEmpty) return;
        bool isFirst;
        lock (_gate)
        {
            isFirst = _waiting.Count == 0;
            _waiting.AddRange(partitions);
        }
        if (isFirst) Lane.Post(this);
    }

    /// <summary>Retires the whole journal, because the node stops. Later flushes do without it. Can be called from any lane.</summary>
    public void Close() => Lane.Post(_ =>
    {
        _isClosed = true;
        if (_journal.HasOpenFile) Seal();
    });

    void ILaneWork.Run(Lane lane)
    {
        lock (_gate) (_round, _waiting) = (_waiting, _round);
        bool usesJournal = false;
        foreach (Partition partition in _round) usesJournal |= Take(partition);
        if (_taken.Count > 0 && TryFlush(usesJournal)) Complete();
        _round.Clear();
        _taken.Clear();
        _tails.Clear();
        SealIfDue();
    }

    /// <summary>Adds the partition to this round, or lets it flush alone. Returns true if the journal has admitted it.</summary>
    private bool Take(Partition partition)
    {
        if (!_isClosed && partition.Log is { } log)
        {
            using var held = log.Lock.EnterScope();
            if (log.Directory == _directory && LogTail.Of(log.State) is { Length: > 0 } tail)
            {
                // A single log gains nothing from a copy, unless its own flush would have to write a backlog.
                bool needsJournal = _round.Count > 1 || tail.Ticket.HasEntries;
                if (!needsJournal || _journal.TryAdmit(tail))
                {
                    partition.OnFlushBegun(Lane.Now);
                    _taken.Add(partition);
                    _tails.Add(tail);
                    return needsJournal;
                }
            }
        }
        _flushAlone(partition);
        return false;
    }

    private bool TryFlush(bool usesJournal)
    {
        if (_directory.IsOffline) return false;
        IoSlot slot = _io.SlotOf(Lane);
        slot.Begin(_directory, IoKind.FlushBeforeAck);
        Instant began = Clock.Now(_time);
        try
        {
            if (usesJournal) _journal.Commit(CollectionsMarshal.AsSpan(_tails));
            else _tails.Single().Ticket.Segment.Log.FlushIfExists();
        }
        catch (DiskException failure)
        {
            _directory.TakeOffline(failure);
        }
        long elapsedNs = Clock.Now(_time).Nanoseconds - began.Nanoseconds;
        slot.OnWritten(elapsedNs, bytes: 0);
        slot.End();
        Times.AddNs(elapsedNs);
        return !_directory.IsOffline;
    }

    private void Complete()
    {
        for (int i = 0; i < _taken.Count; i++)
        {
            Partition partition = _taken[i];
            if (partition.Log is not { } log) continue;
            bool mustList;
            using (log.Lock.EnterScope())
            {
                _tails[i].Complete(log.State);
                mustList = partition.OnFlushed(Lane.Now, _wake);
            }
            if (mustList) ListSegments(partition);
        }
        _wake.PostTogether();
    }

    private void ListSegments(Partition partition) => partition.Submit(new LogTask((_, _) => partition.Log?.ListSegments()), Lane);

    private void SealIfDue()
    {
        if (!_journal.HasOpenFile) return;
        if ((_isFileOld || _journal.IsFull) && !_journal.IsRetiring) Seal();
        else if (!_ageTimer.IsArmed) Lane.Arm(_ageTimer, Lane.Now.PlusMs(MaxFileAgeMs));
    }

    private void Seal()
    {
        JournalFile file = _journal.Seal();
        _isFileOld = false;
        Lane.Disarm(_ageTimer);
        RetiringLane.Post(lane =>
        {
            IoSlot slot = _io.SlotOf(lane);
            slot.Begin(_directory, IoKind.Background);
            file.Retire(onProgress: () => slot.Begin(_directory, IoKind.Background));
            slot.End();
            Lane.Post(_ => SealIfDue());
        });
    }
}
