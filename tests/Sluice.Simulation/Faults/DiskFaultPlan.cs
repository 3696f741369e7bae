using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Simulation.Faults;

/// <summary>
/// Decides for each disk operation whether it fails or takes long. It can also stop the machine before some operation: it then keeps an
/// image of the disk at that moment, and whatever the node does afterwards did not happen.
/// </summary>
internal sealed class DiskFaultPlan(Prng random, Tally tally, bool forbidsUseUnderLocks) : IDiskFaults
{
    private const int LongestStallNs = 200_000_000;

    private string? _failedPath;
    private string? _fullPath;
    private string? _path;
    private DiskOperationKind _kind;
    private int _failuresLeft;
    private int _stallsLeft;
    private int _operationsLeft;
    private Func<MemoryDisk>? _takeImage;

    /// <summary>The disk as the stopped machine left it; null while the machine runs.</summary>
    public MemoryDisk? Image { get; private set; }

    /// <summary>
    /// The first use of a file that the catalogue lacks, or of the disk by a thread that held a leaf lock. Reading is allowed there,
    /// because a fetch reads under the lock what it knows to be in memory. It can't know what a running machine evicts meanwhile.
    /// </summary>
    public ViolationException? Violation { get; private set; }

    /// <summary>Any operation failed since <see cref="Repair"/>.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>True if an operation has failed since <see cref="Repair"/>, or will fail.</summary>
    public bool IsBroken => HasFailed || _failedPath is not null || _fullPath is not null || _failuresLeft > 0;

    /// <summary>A flush failed since <see cref="Repair"/>. What the page cache holds can't be trusted until the machine restarts.</summary>
    public bool HasFailedFlush { get; private set; }

    /// <summary>One in so many reads leaves nothing in the page cache; 0 none.</summary>
    public int EvictsOneIn { get; init; }

    /// <summary>Draws <see cref="EvictsOneIn"/>: half of the machines are short of memory, and some of them keep nothing.</summary>
    public static int DrawEviction(Prng random) => random.NextInt(2) == 0 ? 0 : 1 << random.NextInt(5);

    /// <summary>Takes random pages out of the page cache, or all. From a running node only if its machine is short of memory.</summary>
    public void Evict(MemoryDisk disk, bool isRunning)
    {
        if (isRunning && EvictsOneIn == 0) return;
        int oneIn = 1 << random.NextInt(3);
        tally.Count(FaultKind.Eviction);
        disk.EvictPages(() => random.NextInt(oneIn) == 0);
    }

    /// <summary>Stops the machine before one of the next operations.</summary>
    public void StopAfter(int operations, Func<MemoryDisk> takeImage) => (_operationsLeft, _takeImage) = (operations, takeImage);

    /// <summary>Takes back <see cref="StopAfter"/>, and forgets the image.</summary>
    public void Disarm()
    {
        _takeImage = null;
        Image = null;
    }

    /// <summary>The next operations of one kind below a path fail.</summary>
    public void Break(string path, DiskOperationKind kind, int failures) => (_path, _kind, _failuresLeft) = (path, kind, failures);

    /// <summary>All operations below a path fail until <see cref="Repair"/>.</summary>
    public void FailAll(string path) => _failedPath = path;

    /// <summary>No file below a path can be written until <see cref="Repair"/>, because there is no space.</summary>
    public void Fill(string path) => _fullPath = path;

    /// <summary>Some of the next reads, writes and flushes take long.</summary>
    public void Stall(int operations) => _stallsLeft = operations;

    /// <summary>The disk works from now on. What failed in this life stays excused.</summary>
    public void StopFailing()
    {
        _failedPath = null;
        _fullPath = null;
        _path = null;
        _failuresLeft = 0;
        _stallsLeft = 0;
    }

    /// <summary>The disk works, and the next life knows nothing of failures.</summary>
    public void Repair()
    {
        StopFailing();
        HasFailed = false;
        HasFailedFlush = false;
    }

    public DiskFault Before(in DiskOperation operation)
    {
        bool mayEvict = EvictsOneIn > 0 && operation.Kind is DiskOperationKind.Read or DiskOperationKind.ColdRead;
        DiskFault fault = Decide(operation, isAllowedUnderLock: mayEvict || operation.Kind == DiskOperationKind.Read);
        return mayEvict && random.NextInt(EvictsOneIn) == 0 ? fault with { Evicts = true } : fault;
    }

    private DiskFault Decide(in DiskOperation operation, bool isAllowedUnderLock)
    {
        bool isForbidden = forbidsUseUnderLocks && !isAllowedUnderLock && LeafLock.IsAnyHeldByCurrentThread;
        if (isForbidden) Violation ??= new("disk-under-lock", $"{operation.Kind} of {operation.Path}\n{Environment.StackTrace}");
        if (operation.Kind == DiskOperationKind.Open && !ListedFiles.Contains(operation.Path))
            Violation ??= new("unlisted-file", $"DataFiles lacks {operation.Path}\n{Environment.StackTrace}");
        if (_takeImage is not null && Image is null && --_operationsLeft <= 0) Image = _takeImage();
        bool isFull = _fullPath is not null && operation.Path.StartsWith(_fullPath, StringComparison.Ordinal)
            && operation.Kind is DiskOperationKind.Write or DiskOperationKind.Allocate or DiskOperationKind.CreateDirectory;
        if (isFull || MustFail(operation))
        {
            tally.Count(FaultKind.DiskError);
            HasFailed = true;
            HasFailedFlush |= operation.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory;
            int most = (int)Math.Clamp(operation.Length, 1, int.MaxValue);
            return new DiskFault(isFull ? DiskFailure.Full : DiskFailure.Io, DoneBytes: random.NextInt(most));
        }
        if (_stallsLeft <= 0 || operation.Kind is not (DiskOperationKind.Read or DiskOperationKind.Write or DiskOperationKind.Flush))
        {
            return default;
        }
        _stallsLeft--;
        tally.Count(FaultKind.DiskStall);
        return new DiskFault(null, DelayNs: random.NextInt(LongestStallNs));
    }

    private bool MustFail(in DiskOperation operation)
    {
        if (_failedPath is not null && operation.Path.StartsWith(_failedPath, StringComparison.Ordinal)) return true;
        if (_failuresLeft == 0 || operation.Kind != _kind) return false;
        if (!operation.Path.StartsWith(_path!, StringComparison.Ordinal)) return false;
        _failuresLeft--;
        return true;
    }
}
