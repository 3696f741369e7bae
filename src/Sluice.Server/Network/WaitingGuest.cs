using System.Buffers.Binary;
using System.Net;
using Sluice.Base;
using Sluice.Base.Transports;
using Sluice.Server.Authentication;

namespace Sluice.Server.Network;

/// <summary>A connection that was accepted and counted, and has no loop yet.</summary>
internal sealed class WaitingGuest(IConnection socket, IPAddress address, ListenerBinding listener, Instant since)
{
    private const int PeekBytes = 4096;
    private const int TlsHeaderBytes = 5;
    private const byte TlsHandshake = 0x16;

    private int _turns;
    private bool _hasSpoken;

    public IConnection Socket => socket;

    public IPAddress Address => address;

    public ListenerBinding Listener => listener;

    public Instant Since => since;

    public (IPAddress Address, string Listener) Origin => (address, listener.Name);

    public bool IsKnown => listener.Security!.Known.Contains(address);

    public LoginServices Logins => listener.Security!.Logins;

    /// <summary>
    /// Returns true if the first TLS record or request has arrived, which every client sends at once. The socket is asked less and less
    /// often, so that thousands of silent connections cost few system calls.
    /// </summary>
    public bool HasSpoken() => _hasSpoken = _hasSpoken || (int.IsPow2(++_turns) && HasFirstMessage());

    private bool HasFirstMessage()
    {
        Span<byte> bytes = stackalloc byte[PeekBytes];
        int count = socket.Peek(bytes);
        if (count < TlsHeaderBytes) return false;
        if (bytes[0] == TlsHandshake)
            return count >= Math.Min(TlsHeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]), PeekBytes);
        long size = BinaryPrimitives.ReadUInt32BigEndian(bytes);
        return size <= listener.Security!.MaxFrameBytes && count >= Math.Min(sizeof(int) + size, PeekBytes);
    }
}
