using System.Net.Sockets;

namespace Sluice.Threading;

/// <summary>A TCP connection that waits on an <see cref="EventLoop"/>. It can have one reader and one writer at a time.</summary>
/// <remarks>
/// Its waits end without a synchronization context, so that <c>SslStream</c> goes on inline instead of on the pool. So its callers must
/// belong to the loop: their own awaits end that chain, which must not reach the application.
/// </remarks>
internal sealed class SocketStream : Stream
{
    private readonly EventLoop _loop;
    private bool _isClosed; // only the loop uses it

    public SocketStream(Socket socket, EventLoop loop)
    {
        (Socket, _loop) = (socket, loop);
        socket.Blocking = false;
    }

    public Socket Socket { get; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            int read = Socket.Receive(buffer.Span, SocketFlags.None, out SocketError error);
            if (error == SocketError.Success) return read;
            await WaitAsync(SelectMode.SelectRead, error, cancellationToken).ConfigureAwait(false);
        }
        return 0;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            buffer = buffer[Socket.Send(buffer.Span, SocketFlags.None, out SocketError error)..];
            if (!buffer.IsEmpty) await WaitAsync(SelectMode.SelectWrite, error, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes several pieces with few calls of the system. It removes them from the list.</summary>
    public async ValueTask WriteAsync(List<ArraySegment<byte>> pieces, CancellationToken cancellationToken)
    {
        while (true)
        {
            int sent = Socket.Send(pieces, SocketFlags.None, out SocketError error);
            int whole = 0;
            for (; whole < pieces.Count && pieces[whole].Count <= sent; whole++) sent -= pieces[whole].Count;
            pieces.RemoveRange(0, whole);
            if (pieces.Count == 0) return;
            pieces[0] = pieces[0][sent..];
            await WaitAsync(SelectMode.SelectWrite, error, cancellationToken).ConfigureAwait(false);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>The loop closes the socket. If another thread did while the loop waits for it, .NET would reset the connection.</summary>
    protected override void Dispose(bool disposing)
    {
        _loop.Post(static self => ((SocketStream)self!).CloseSocket(), this, null);
        base.Dispose(disposing);
    }

    private void CloseSocket()
    {
        _isClosed = true;
        Socket.Dispose();
        Interrupt();
    }

    private void Interrupt() => _loop.Sockets.Interrupt(Socket);

    private async ValueTask WaitAsync(SelectMode mode, SocketError error, CancellationToken cancellationToken)
    {
        if (error is not (SocketError.Success or SocketError.WouldBlock))
        {
            var failure = new SocketException((int)error);
            throw new IOException(failure.Message, failure);
        }
        var ready = new TaskCompletionSource();
        _loop.Post(Begin, null, null);
        using (cancellationToken.UnsafeRegister(static self => ((SocketStream)self!).PostInterrupt(), this))
            await ready.Task.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();

        void Begin(object? state)
        {
            if (_isClosed) ready.SetResult();
            else _loop.Sockets.Add(Socket, mode, ready);
        }
    }

    private void PostInterrupt() => _loop.Post(static self => ((SocketStream)self!).Interrupt(), this, null);
}
