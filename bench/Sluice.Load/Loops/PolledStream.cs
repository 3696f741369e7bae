using System.Buffers;
using Sluice.Base.Transports;

namespace Sluice.Load.Loops;

/// <summary>A stream over a connection that never blocks. Bytes move only when its owner says so, and on the owner's thread.</summary>
internal sealed class PolledStream(IConnection connection) : MemoryStream
{
    private readonly ArrayBufferWriter<byte> _written = new();
    private readonly byte[] _received = new byte[256 << 10];
    private Memory<byte> _unread;
    private TaskCompletionSource? _reader;
    private int _sentBytes;

    /// <summary>Returns true if all that was written has been sent.</summary>
    public bool TrySend()
    {
        while (_sentBytes < _written.WrittenCount)
        {
            int bytes = Count(connection.Send(_written.WrittenSpan[_sentBytes..], more: false));
            if (bytes == 0) return false;
            _sentBytes += bytes;
        }
        _written.ResetWrittenCount();
        _sentBytes = 0;
        return true;
    }

    /// <summary>Lets a read that waits go on. Returns false if nothing has arrived.</summary>
    public bool TryReceive()
    {
        if (_reader is not { } reader) return false;
        _unread = _received.AsMemory(0, Count(connection.Receive(_received)));
        if (_unread.IsEmpty) return false;
        _reader = null;
        reader.SetResult();
        return true;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty) await (_reader = new TaskCompletionSource()).Task;
        int bytes = Math.Min(buffer.Length, _unread.Length);
        _unread[..bytes].CopyTo(buffer);
        _unread = _unread[bytes..];
        return bytes;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => _written.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    private static int Count(IoResult result) =>
        result.Status is IoStatus.Done or IoStatus.WouldBlock ? result.Bytes : throw new IOException("the server closed the connection");
}
