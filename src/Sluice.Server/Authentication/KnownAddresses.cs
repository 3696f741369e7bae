using System.Net;

namespace Sluice.Server.Authentication;

/// <summary>The latest addresses from which somebody has logged in at one listener. Any lane may use it.</summary>
internal sealed class KnownAddresses
{
    private const int PerGeneration = 10_000;

    private readonly Lock _lock = new();
    private HashSet<IPAddress> _newer = [];
    private HashSet<IPAddress> _older = [];

    public bool Contains(IPAddress address)
    {
        lock (_lock) return _newer.Contains(address) || _older.Contains(address);
    }

    public void Add(IPAddress address)
    {
        lock (_lock)
        {
            if (_newer.Add(address) && _newer.Count == PerGeneration) (_older, _newer) = (_newer, []);
        }
    }
}
