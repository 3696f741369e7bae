namespace Sluice.Server.Network;

/// <summary>
/// Limits the memory for requests that were read into objects and wait for something. The objects take much more than the bytes of the
/// requests, for which the node has another budget. Can be used from any lane.
/// </summary>
internal sealed class WaitingRequests(long limitBytes)
{
    private long _bytes;

    public long LimitBytes => limitBytes;

    public long UsedBytes => Volatile.Read(ref _bytes);

    /// <summary>
    /// Takes memory for a request. Returns false if others take too much already. A single request may always wait, and so may one that
    /// needs no memory, such as the heartbeat of a broker.
    /// </summary>
    public bool TryHold(long bytes)
    {
        if (bytes == 0) return true;
        long all = Interlocked.Add(ref _bytes, bytes);
        if (all <= limitBytes || all == bytes) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Counts memory that is in use already.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Gives back what was taken.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
