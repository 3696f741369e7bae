namespace Sluice.Storage.Producers;

/// <summary>
/// Limits the memory for the producers that the logs of a node remember. Clients choose their producer ids, and those of programs that run
/// only once stay for a day. From half of the limit on, all logs forget producers that were idle for a while. Beyond it, a log that gets a
/// new producer forgets the oldest ones, even if they are active. The next batches of a forgotten producer count as those of a new one.
/// </summary>
public sealed class ProducerBudget(long limitBytes)
{
    /// <summary>How many producers a log may always remember.</summary>
    internal const int MinPerLog = 8;

    private const int BytesPerProducer = 256;
    private long _count;
    private long _guards;
    private long _lastGuard;

    /// <summary>A budget without a limit.</summary>
    public static ProducerBudget Unlimited => new(long.MaxValue);

    /// <summary>True if idle producers should be forgotten.</summary>
    public bool IsHalfUsed => Interlocked.Read(ref _count) > limitBytes / BytesPerProducer / 2;

    internal bool IsExceeded => Interlocked.Read(ref _count) > limitBytes / BytesPerProducer;

    /// <summary>Guards are counted separately, so that requests which are refused can't make the logs forget producers.</summary>
    internal bool HasTooManyGuards => Interlocked.Read(ref _guards) > limitBytes / BytesPerProducer;

    internal void AddGuards(int count) => Interlocked.Add(ref _guards, count);

    internal void Add(int count) => Interlocked.Add(ref _count, count);

    /// <summary>Guards are numbered here, because a log replaces all that it knows of producers when it is truncated.</summary>
    internal long NextGuard() => Interlocked.Increment(ref _lastGuard);
}
