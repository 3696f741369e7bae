using System.Buffers;
using Sluice.Base.Buffers;

namespace Sluice.Storage.Disks;

/// <summary>An open file. Reads are safe from any lane; writes, flush and truncate belong to the file's owner.</summary>
internal interface IDiskFile : IFileSource, IDisposable
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <summary>Writes all bytes at <paramref name="position"/>, or throws <see cref="DiskException"/>.</summary>
    void WriteAt(long position, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Writes all slices one behind the other, with as few system calls as possible, or throws <see cref="DiskException"/>.
    /// </summary>
    void WriteAt(long position, ReadOnlySpan<NativeSlice> slices);

    /// <summary>
    /// Makes content and length durable. After a failure the kernel has forgotten which pages were not written: never call this again, but
    /// take the log directory offline. (It calls fsync itself, because the runtime's method ignores errors.)
    /// </summary>
    void Flush();

    /// <summary>The same without the times of the file (fdatasync), which is much quicker if old blocks were only overwritten.</summary>
    void FlushData() => Flush();

    /// <summary>
    /// Makes durable what an earlier process has written from <paramref name="position"/> on. That process may have ended because its flush
    /// had failed. Linux then takes the pages for written, and a flush alone does nothing, so they are written again.
    /// </summary>
    void FlushAgain(long position)
    {
        WriteAgain(position);
        Flush();
    }

    /// <summary>The first half of <see cref="FlushAgain"/>, for a file that is flushed later.</summary>
    void WriteAgain(long position)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(1 << 20);
        try
        {
            for (int read; (read = ReadAt(position, buffer)) > 0; position += read) WriteAt(position, buffer.AsSpan(0, read));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Returns true if any page of a range is in the page cache, or if the system cannot tell.</summary>
    bool HasCachedPages(long position, long length) => true;

    /// <summary>Asks the system to remove the pages of a range from its cache. Any lane may call it, and it may have no effect.</summary>
    void DropCache(long position, long length)
    {
    }

    /// <summary>Cuts or extends the file. The new part reads as zeros.</summary>
    void Truncate(long length);

    /// <summary>
    /// Reserves space ahead without changing <see cref="Length"/>. Does nothing where the system cannot do it. Throws if the disk is full.
    /// </summary>
    void Allocate(long position, long length);

    /// <summary>Frees all space that is reserved behind the end. Nobody may write to the file at the same time.</summary>
    void FreeReserved() => Truncate(Length);
}
