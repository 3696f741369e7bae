using System.Threading.Tasks.Sources;
using Sluice.Base.Transports;

namespace Sluice.Floor;

/// <summary>
/// The socket below an SslStream. It receives into SslStream's own buffer and sends from it, so the floor adds no copy. Only the bytes
/// that a full socket refuses are kept here. A read that has to wait continues inside <see cref="TryContinueRead"/>, on the same thread.
/// </summary>
internal sealed class FloorTlsStream(IConnection socket) : Stream, IValueTaskSource<int>
{
    private readonly MemoryStream _unsent = new();
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte>? _waiting;
    private int _unsentStart;

    /// <summary>True if more bytes follow the next write at once, so that they can share a packet.</summary>
    public bool HasMore { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Completes the read that waits, if bytes have arrived or the peer has closed the connection.</summary>
    public bool TryContinueRead()
    {
        if (_waiting is not { } into) return false;
        IoResult received = socket.Receive(into.Span);
        if (received.Status == IoStatus.WouldBlock) return false;
        _waiting = null;
        _read.SetResult(received.Bytes);
        return true;
    }

    /// <summary>Sends the bytes that the socket has refused so far.</summary>
    public IoStatus SendUnsent()
    {
        while (_unsentStart < _unsent.Length)
        {
            IoResult sent = socket.Send(_unsent.GetBuffer().AsSpan(_unsentStart..(int)_unsent.Length), HasMore);
            if (sent.Status != IoStatus.Done) return sent.Status;
            _unsentStart += sent.Bytes;
        }

        _unsent.SetLength(0);
        _unsentStart = 0;
        return IoStatus.Done;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty) return new ValueTask<int>(0);
        IoResult received = socket.Receive(buffer.Span);
        if (received.Status != IoStatus.WouldBlock) return new ValueTask<int>(received.Bytes);
        _read.Reset();
        _waiting = buffer;
        return new ValueTask<int>(this, _read.Version);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        int sent = _unsent.Length == 0 ? socket.Send(buffer, HasMore).Bytes : 0;
        _unsent.Write(buffer[sent..]);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return default;
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        => _read.OnCompleted(continuation, state, token, flags);

    protected override void Dispose(bool disposing)
    {
        if (disposing) _unsent.Dispose();
        base.Dispose(disposing);
    }
}
