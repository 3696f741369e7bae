using System.Buffers;
using System.IO.Pipelines;

namespace Sluice.Testing;

/// <summary>
/// The client's end of a connection in memory. It works like the stream of a socket: one thread can read while another writes, and any
/// thread can dispose it meanwhile. <see cref="RelayedConnection"/> is the other end.
/// </summary>
internal sealed class ClientStream(RequestQueue requests, PipeReader responses, Action wake) : Stream
{
    private volatile bool _isClosed;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        ReadResult read = await responses.ReadAsync(cancellationToken).ConfigureAwait(false);
        ReadOnlySequence<byte> bytes = read.Buffer;
        int count = (int)Math.Min(buffer.Length, bytes.Length);
        bytes.Slice(0, count).CopyTo(buffer.Span);
        responses.AdvanceTo(bytes.GetPosition(count));
        ObjectDisposedException.ThrowIf(_isClosed, this);
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await requests.WaitForRoomAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        Write(buffer.Span);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (!requests.TryAdd(buffer)) throw new IOException("The broker has closed the connection.");
        wake();
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _isClosed = true;
        requests.End();
        responses.CancelPendingRead(); // completing the reader would not end a read that waits
        wake();
        base.Dispose(disposing);
    }
}
