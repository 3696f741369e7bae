using System.Net;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;

namespace Sluice.Tests.Server.Network;

/// <summary>Passes bytes on to another connection until its <see cref="RoomBytes"/> are used up, and records each send.</summary>
internal sealed class NarrowSocket(IConnection inner) : IConnection
{
    public int RoomBytes { get; set; } = int.MaxValue;

    /// <summary>If true, the connection breaks when its room is used up.</summary>
    public bool Breaks { get; set; }

    /// <summary>The sends that have taken bytes.</summary>
    public List<(int Bytes, bool More)> Sends { get; } = [];

    public bool CanSendFile => false;

    public bool IsRefused => false;

    public EndPoint Remote => inner.Remote;

    public EndPoint Local => inner.Local;

    public void Register(IPoller poller, object token) => throw new NotSupportedException();

    public bool TryUnregister() => false;

    public int Peek(Span<byte> into) => throw new NotSupportedException();

    public IoResult Receive(Span<byte> into) => inner.Receive(into);

    public IoResult Send(ReadOnlySpan<byte> bytes, bool more)
    {
        if (RoomBytes == 0) return Breaks ? IoResult.Closed : IoResult.WouldBlock;
        IoResult sent = inner.Send(bytes[..Math.Min(bytes.Length, RoomBytes)], more);
        RoomBytes -= sent.Bytes;
        Sends.Add((sent.Bytes, more));
        return sent;
    }

    public IoResult SendFile(IFileSource file, long position, int length) => throw new NotSupportedException();

    public void ShutdownSend() => inner.ShutdownSend();

    public void Dispose() => inner.Dispose();
}
