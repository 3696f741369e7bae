using System.Net;
using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Server.Authentication;
using Origin = (System.Net.IPAddress Address, string Listener);

namespace Sluice.Server.Network;

/// <summary>
/// Keeps a flood of strangers away from the loops. On a loop, each would get buffers, objects and a handshake, and the garbage collector
/// would pause all clients for them. Here a connection is only a socket that nobody reads. Owned by the lane of the acceptor.
/// </summary>
/// <param name="admit">Passes a connection to a loop.</param>
/// <param name="close">Closes a connection.</param>
internal sealed class WaitingRoom(Action<WaitingRoom.Guest> admit, Action<WaitingRoom.Guest> close) : LaneTimer
{
    private const int TurnMs = 100;
    private const int GuestsPerTurn = 5;
    private const int KnownGuestsPerTurn = 256;
    private const int MaxGuests = 16_384;

    private readonly LinkedList<Guest> _oldestFirst = new();
    private readonly Dictionary<Origin, LinkedList<LinkedListNode<Guest>>> _byOrigin = [];
    private readonly Queue<Origin> _turns = new(); // It has each key of the dictionary once.

    /// <summary>Admits a new connection at once, unless it is part of a flood.</summary>
    public void Enter(Guest guest, Lane lane)
    {
        if (guest.Listener.Security is null || !guest.Logins.Pending.IsCrowdedBy(guest.Address) || guest.IsKnown)
        {
            admit(guest);
            return;
        }

        if (_oldestFirst.Count == MaxGuests) TryCloseOldest();
        if (!_byOrigin.TryGetValue(guest.Origin, out LinkedList<LinkedListNode<Guest>>? same))
        {
            _byOrigin[guest.Origin] = same = new();
            _turns.Enqueue(guest.Origin);
        }

        same.AddLast(_oldestFirst.AddLast(guest));
        if (!IsArmed) lane.Arm(this, lane.Now.PlusMs(TurnMs));
    }

    /// <summary>Makes room for another connection. Returns false if nobody waits.</summary>
    public bool TryCloseOldest() => _oldestFirst.First is { } oldest && TryCloseOldestOf(oldest.Value.Origin);

    /// <inheritdoc cref="TryCloseOldest"/>
    public bool TryCloseOldestOf(Origin origin)
    {
        if (_byOrigin.GetValueOrDefault(origin)?.First is not { } oldest) return false;
        close(Take(oldest));
        return true;
    }

    /// <inheritdoc/>
    public override void Fire(Lane lane)
    {
        while (_oldestFirst.First?.Value is { } oldest && lane.Now.MsSince(oldest.Since) >= oldest.Logins.TimeoutMs) TryCloseOldest();
        int known = 0;
        for (int left = _turns.Count; left > 0; left--)
        {
            Origin origin = _turns.Dequeue();
            LinkedList<LinkedListNode<Guest>> same = _byOrigin[origin];
            while (same.Last is { Value.Value.IsKnown: true } last && known++ < KnownGuestsPerTurn) admit(Take(last));
            RequeueOrForget(origin);
        }

        // The newest goes first, so that a client isn't stuck behind thousands of silent connections of its own address.
        for (int i = 0; i < GuestsPerTurn && _turns.TryDequeue(out Origin origin); i++)
        {
            admit(Take(_byOrigin[origin].Last!));
            RequeueOrForget(origin);
        }

        if (_turns.Count > 0) lane.Arm(this, lane.Now.PlusMs(TurnMs));
    }

    private void RequeueOrForget(Origin origin)
    {
        if (_byOrigin[origin].Count > 0) _turns.Enqueue(origin);
        else _byOrigin.Remove(origin);
    }

    private Guest Take(LinkedListNode<LinkedListNode<Guest>> place)
    {
        place.List!.Remove(place);
        _oldestFirst.Remove(place.Value);
        return place.Value.Value;
    }

    /// <summary>A connection that was accepted and counted.</summary>
    internal readonly record struct Guest(IConnection Socket, IPAddress Address, ListenerBinding Listener, Instant Since)
    {
        public Origin Origin => (Address, Listener.Name);

        public bool IsKnown => Listener.Security!.Known.Contains(Address);

        public LoginServices Logins => Listener.Security!.Logins;
    }
}
