using System.Diagnostics;
using System.Runtime.InteropServices;
using Sluice.Base.Linux;

namespace Sluice.Load.Measuring;

/// <summary>Measures what the disk can do without a server, in a file beside the log directories.</summary>
internal static class DiskProbe
{
    private const int PageBytes = 4096;
    private const int RecordBytes = 1024;
    private const int Flushes = 500;
    private const int ChunkBytes = 8 << 20;
    private const int Chunks = 32;

    /// <summary>The mean time to overwrite 1 KiB of a file that was flushed before, and to call <c>fdatasync</c>.</summary>
    public static double MeasureFlushMs(string directory) => WithFile(directory, static file =>
    {
        byte[] record = new byte[RecordBytes];
        new Random(1).NextBytes(record);
        for (int i = 0; i < Flushes; i++) Write(file, record, i * RecordBytes);
        Flush(file);
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < Flushes; i++)
        {
            Write(file, record, i * RecordBytes);
            Flush(file);
        }
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds / Flushes;
    });

    /// <summary>The rate at which a new file of 256 MiB is written and flushed. The writes bypass the page cache where they can.</summary>
    public static double MeasureMiBPerSecond(string directory) => WithFile(directory, static file =>
    {
        byte[] pinned = GC.AllocateArray<byte>(ChunkBytes + PageBytes, pinned: true);
        Span<byte> chunk = pinned.AsSpan((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0) & (PageBytes - 1)), ChunkBytes);
        new Random(1).NextBytes(chunk);
        _ = FileCalls.TrySetDirect(file, isOn: true);
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < Chunks; i++) Write(file, chunk, i * ChunkBytes);
        Flush(file);
        return Chunks * (ChunkBytes >> 20) / Stopwatch.GetElapsedTime(start).TotalSeconds;
    });

    private static double WithFile(string directory, Func<int, double> measure)
    {
        string path = Path.Combine(directory, "disk-probe");
        SysResult opened = FileCalls.Open(path, OpenFlags.ReadWrite | OpenFlags.Create | OpenFlags.Truncate);
        if (!opened.Ok) throw new IOException($"{path}: {opened.Message}");
        try
        {
            return measure((int)opened.Value);
        }
        finally
        {
            FileCalls.Close((int)opened.Value);
            File.Delete(path);
        }
    }

    private static void Write(int file, ReadOnlySpan<byte> bytes, long position)
    {
        SysResult written = FileCalls.WriteAt(file, bytes, position);
        if (!written.Ok) throw new IOException($"writing to the disk's probe: {written.Message}");
    }

    private static void Flush(int file)
    {
        Errno error = FileCalls.SyncData(file);
        if (error != Errno.None) throw new IOException($"flushing the disk's probe: {SysResult.Describe(error)}");
    }
}
