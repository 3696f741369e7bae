namespace Sluice.Server.Telemetry;

/// <summary>What one processor loop counts about transactions. Only the loop changes it, and any thread may read it.</summary>
internal sealed class TransactionCounters
{
    private long _failedVerifications;
    private long _markersWithoutLeader;
    private long _loads;
    private long _loadMs;
    private long _longestLoadMs;

    public Histogram VerificationTimes { get; } = new();

    public long FailedVerifications => Volatile.Read(ref _failedVerifications);

    public long MarkersWithoutLeader => Volatile.Read(ref _markersWithoutLeader);

    /// <summary>The number of shards that were loaded.</summary>
    public long Loads => Volatile.Read(ref _loads);

    /// <summary>The time of all <see cref="Loads"/>.</summary>
    public long LoadMs => Volatile.Read(ref _loadMs);

    public long LongestLoadMs => Volatile.Read(ref _longestLoadMs);

    public void OnVerified(long nanoseconds, int failedPartitions)
    {
        VerificationTimes.AddNs(nanoseconds);
        _failedVerifications += failedPartitions;
    }

    public void AddMarkersWithoutLeader(int change) => _markersWithoutLeader += change;

    public void OnLoaded(long milliseconds)
    {
        _loads++;
        _loadMs += milliseconds;
        _longestLoadMs = Math.Max(_longestLoadMs, milliseconds);
    }
}
