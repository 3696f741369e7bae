using System.Runtime.InteropServices;

namespace Sluice.Cli.Support.Terminals;

/// <summary>
/// Standard output or error on Linux and macOS. .NET has no stream that fits: that of <see cref="Console"/> hides that a pipe is closed,
/// and a <see cref="FileStream"/> keeps its own position, so that the next program would overwrite the file.
/// </summary>
internal sealed partial class UnixOutputStream(int descriptor) : OneWayStream
{
    private const int Interrupted = 4;
    private const int BrokenPipe = 32;

    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;

    /// <summary>True to drop what a pipe without a reader does not take, instead of throwing.</summary>
    public bool IgnoresClosedPipe { get; init; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        int length = buffer.Length;
        while (!buffer.IsEmpty)
        {
            nint written = Write(descriptor, buffer, (nuint)buffer.Length);
            int error = written < 0 ? Marshal.GetLastPInvokeError() : 0;
            if (error == 0) buffer = buffer[(int)written..];
            else if (error == BrokenPipe && IgnoresClosedPipe) return;
            else if (error == BrokenPipe) throw new OutputClosedException { AcceptedBytes = length - buffer.Length };
            else if (error == WouldBlock) Thread.Sleep(1); // Another program has made the shared pipe non-blocking.
            else if (error != Interrupted) throw new IOException($"Cannot write the output: {Marshal.GetPInvokeErrorMessage(error)}.");
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> buffer, nuint count);
}
