using Sluice.Base;

namespace Sluice.Coordination.Shards;

/// <summary>
/// Memory that no single user can use up. Anybody may take from the first half. The second half is only for users who have less than a
/// sixteenth of the whole. Used by one lane.
/// </summary>
public sealed class FairShare(long limitBytes)
{
    private readonly Dictionary<string, long> _byUser = new(StringComparer.Ordinal);

    public long UsedBytes { get; private set; }

    public bool IsFull(long bytes) => UsedBytes + bytes > limitBytes;

    public bool HasRoom(string user, long bytes) => UsedBytes + bytes <= limitBytes / 2
        || (!IsFull(bytes) && _byUser.GetValueOrDefault(user) + bytes <= limitBytes / 16);

    public void Add(string user, long bytes)
    {
        UsedBytes += bytes;
        long held = _byUser.GetValueOrDefault(user) + bytes;
        if (held != 0) _byUser[user] = held;
        else if (_byUser.Remove(user)) _byUser.TrimIfSparse();
    }
}
