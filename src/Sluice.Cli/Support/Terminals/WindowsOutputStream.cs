using System.Runtime.InteropServices;

namespace Sluice.Cli.Support.Terminals;

/// <summary>A file or pipe as standard output or error on Windows. <see cref="UnixOutputStream"/> says why .NET's don't fit.</summary>
internal sealed partial class WindowsOutputStream(nint handle) : OneWayStream
{
    private const int InvalidHandle = 6;
    private const int BrokenPipe = 109;
    private const int ClosingPipe = 232;
    private const int UnconnectedPipe = 233;

    /// <inheritdoc cref="UnixOutputStream.IgnoresClosedPipe"/>
    public bool IgnoresClosedPipe { get; init; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        int done = 0;
        while (done < buffer.Length && WriteFile(handle, buffer[done..], buffer.Length - done, out int written, 0)) done += written;
        if (done == buffer.Length) return;

        // A service has no output at all.
        int error = Marshal.GetLastPInvokeError();
        if (error is not (BrokenPipe or ClosingPipe or UnconnectedPipe or InvalidHandle))
            throw new IOException($"Cannot write the output: {Marshal.GetPInvokeErrorMessage(error)}");
        if (!IgnoresClosedPipe) throw new OutputClosedException { AcceptedBytes = done };
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool WriteFile(nint handle, ReadOnlySpan<byte> buffer, int count, out int written, nint overlapped);
}
