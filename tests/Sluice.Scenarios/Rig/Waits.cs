using System.Diagnostics;

namespace Sluice.Scenarios.Rig;

/// <summary>How long one client waits: a producer for each of its records, and a consumer for the next record of each partition.</summary>
internal sealed class Waits(string client, bool isForeign)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, long> _since = [];
    private readonly List<string> _failures = [];
    private TimeSpan _longestEnded;

    public string Client => client;

    /// <summary>True if it is not Sluice's client, and so sits out its own timeouts when its packets are dropped.</summary>
    public bool IsForeign => isForeign;

    /// <summary>The age of the oldest wait that has not ended.</summary>
    public TimeSpan Current
    {
        get
        {
            lock (_lock) return _since.Count == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(_since.Values.Min());
        }
    }

    public TimeSpan Longest
    {
        get
        {
            lock (_lock) return Current > _longestEnded ? Current : _longestEnded;
        }
    }

    /// <summary>True once a wait has ended.</summary>
    public bool HasProgressed { get; private set; }

    /// <summary>Why the client has given up records or its work.</summary>
    public string[] Failures
    {
        get
        {
            lock (_lock) return [.. _failures];
        }
    }

    public void Begin(long subject)
    {
        lock (_lock) _since[subject] = Stopwatch.GetTimestamp();
    }

    public void End(long subject)
    {
        lock (_lock)
        {
            if (!_since.Remove(subject, out long since)) return;
            TimeSpan waited = Stopwatch.GetElapsedTime(since);
            if (waited > _longestEnded) _longestEnded = waited;
            HasProgressed = true;
        }
    }

    /// <summary>Ends a wait, and begins the next one for the same subject.</summary>
    public void Progress(long subject)
    {
        End(subject);
        Begin(subject);
    }

    public void Fail(string reason)
    {
        lock (_lock) _failures.Add(reason);
    }

    public void ForgetEnded()
    {
        lock (_lock) _longestEnded = TimeSpan.Zero;
    }
}
