using System.Buffers;
using System.Diagnostics;
using System.Threading.Channels;

namespace Sluice.TestKit;

/// <summary>Writes bytes to a stream in their order, each piece after a delay that runs beside those of the others.</summary>
internal sealed class DelayedWriter
{
    /// <summary>With pieces of 64 KiB, this is a window of 64 MiB.</summary>
    private const int MaxPieces = 1024;

    private readonly Channel<Piece> _pieces = Channel.CreateBounded<Piece>(MaxPieces);
    private readonly Task _delivery;

    public DelayedWriter(Stream target, CancellationToken cut) => _delivery = DeliverAsync(target, cut);

    /// <summary>Copies the bytes. It waits only if the window is full.</summary>
    public ValueTask WriteAsync(ReadOnlySpan<byte> bytes, int delayMs)
    {
        byte[] copy = ArrayPool<byte>.Shared.Rent(bytes.Length);
        bytes.CopyTo(copy);
        return _pieces.Writer.WriteAsync(new Piece(copy, bytes.Length, Stopwatch.GetTimestamp(), delayMs));
    }

    /// <summary>Waits for the bytes that are under way.</summary>
    public Task CompleteAsync()
    {
        _pieces.Writer.TryComplete();
        return _delivery;
    }

    private async Task DeliverAsync(Stream target, CancellationToken cut)
    {
        try
        {
            await foreach (Piece piece in _pieces.Reader.ReadAllAsync(cut))
            {
                // Timers are coarse, and can fire early.
                while (piece.DelayMs - Stopwatch.GetElapsedTime(piece.ArrivedAt).TotalMilliseconds is > 0 and var leftMs)
                    await Task.Delay((int)Math.Ceiling(leftMs), cut);
                await target.WriteAsync(piece.Bytes.AsMemory(0, piece.Length), cut);
                ArrayPool<byte>.Shared.Return(piece.Bytes);
            }
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or ObjectDisposedException)
        {
            _pieces.Writer.TryComplete(new OperationCanceledException("The connection has ended.", failure));
        }
    }

    private readonly record struct Piece(byte[] Bytes, int Length, long ArrivedAt, int DelayMs);
}
