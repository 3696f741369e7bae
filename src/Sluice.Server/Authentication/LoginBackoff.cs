using System.Net;
using Sluice.Base;

namespace Sluice.Server.Authentication;

/// <summary>
/// Slows down guessing. After many wrong credentials from an address, its logins wait before they are checked, so a guesser learns nothing
/// by giving up early. Nobody is locked out: users are not counted, and the wait is a second at most. All loops share it.
/// </summary>
internal sealed class LoginBackoff
{
    private const int FreeFailures = 20;
    private const int MaxFailures = 40;
    private const int DelayPerFailureMs = 50;
    private const int ForgetOneMs = 2000;
    private const int MaxAddresses = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, Instant> _allForgottenAt = [];
    private readonly Queue<IPAddress> _oldestFirst = new();

    public void OnFailed(IPAddress address, Instant now)
    {
        lock (_lock)
        {
            if (!_allForgottenAt.TryGetValue(address, out Instant end)) _oldestFirst.Enqueue(address);
            _allForgottenAt[address] = Instant.Min((end > now ? end : now).PlusMs(ForgetOneMs), now.PlusMs(MaxFailures * ForgetOneMs));
            if (_oldestFirst.Count > MaxAddresses) _allForgottenAt.Remove(_oldestFirst.Dequeue());
        }
    }

    public long GetDelayMs(IPAddress address, Instant now)
    {
        lock (_lock)
        {
            long failures = _allForgottenAt.GetValueOrDefault(address, now).MsSince(now) / ForgetOneMs;
            return Math.Max(0, failures - FreeFailures) * DelayPerFailureMs;
        }
    }
}
