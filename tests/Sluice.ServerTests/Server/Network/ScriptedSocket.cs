using System.Buffers.Binary;
using System.Net;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Server.Network;

namespace Sluice.Tests.Server.Network;

/// <summary>The node's end of a connection. It reports no events, so the test decides when the node hears of new bytes.</summary>
internal sealed class ScriptedSocket : IConnection
{
    private readonly Queue<ReadOnlyMemory<byte>> _unread = [];
    private readonly List<byte> _sent = [];
    private int _readBytes; // of the first part

    /// <summary>The connection that has registered the socket last.</summary>
    public ClientConnection Owner { get; private set; } = null!;

    public long UnreadBytes => _unread.Sum(static part => (long)part.Length) - _readBytes;

    /// <summary>The result of all sends.</summary>
    public IoStatus SendStatus { get; set; } = IoStatus.Done;

    public TimeSpan RoundTrip { get; set; }

    public int Growths { get; private set; }

    public int Shutdowns { get; private set; }

    public bool IsClosed { get; private set; }

    public bool CanSendFile => false;

    public bool IsRefused => false;

    public EndPoint Remote => new IPEndPoint(IPAddress.Loopback, 1);

    public EndPoint Local => new IPEndPoint(IPAddress.Loopback, 2);

    /// <summary>Lists the correlation ids of the responses that were sent.</summary>
    public IEnumerable<int> Responses()
    {
        byte[] sent = [.. _sent];
        for (int at = 0; at < sent.Length; at += sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(sent.AsSpan(at)))
            yield return BinaryPrimitives.ReadInt32BigEndian(sent.AsSpan(at + sizeof(int)));
    }

    public void Add(ReadOnlyMemory<byte> bytes) => _unread.Enqueue(bytes);

    public IoResult Receive(Span<byte> into)
    {
        int count = 0;
        while (count < into.Length && _unread.TryPeek(out ReadOnlyMemory<byte> part))
        {
            int length = Math.Min(part.Length - _readBytes, into.Length - count);
            part.Span.Slice(_readBytes, length).CopyTo(into[count..]);
            (count, _readBytes) = (count + length, (_readBytes + length) % part.Length);
            if (_readBytes == 0) _unread.Dequeue();
        }

        return count == 0 ? IoResult.WouldBlock : IoResult.Moved(count);
    }

    public IoResult Send(ReadOnlySpan<byte> bytes, bool more)
    {
        if (SendStatus != IoStatus.Done) return new IoResult(SendStatus, 0);
        _sent.AddRange(bytes);
        return IoResult.Moved(bytes.Length);
    }

    public void Register(IPoller poller, object token) => Owner = (ClientConnection)token;

    public bool TryUnregister() => true;

    public int Peek(Span<byte> into) => 0;

    public IoResult SendFile(IFileSource file, long position, int length) => throw new NotSupportedException();

    public TimeSpan? FindRoundTrip() => RoundTrip;

    public void GrowSendBuffer() => Growths++;

    public void ShutdownSend() => Shutdowns++;

    public void Dispose() => IsClosed = true;
}
