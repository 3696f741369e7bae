using System.ComponentModel;
using System.Runtime.InteropServices;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Sluice.Scenarios.Power;

/// <summary>
/// Mounts a <see cref="VolatileDevice"/> as a single file. A loop device on that file turns each flush of the disk's cache into an fsync.
/// The requests and their layouts are those of <c>linux/fuse.h</c>, in version 7.31.
/// </summary>
internal sealed partial class FuseFile : IDisposable
{
    private const int MaxTransferBytes = 128 << 10;
    private const int RequestHeaderBytes = 40;
    private const int ResponseHeaderBytes = 16;
    private const int WriteHeaderBytes = 40;
    private const int ReadWriteAndCloseOnExec = 0x80002;

    // An answer is the length of the response, or one of these negative error numbers.
    private const int IoError = -5;
    private const int Invalid = -22;
    private const int NotImplemented = -38;

    private readonly VolatileDevice _device;
    private readonly string _path;
    private readonly int _connection;

    public FuseFile(VolatileDevice device, string path)
    {
        (_device, _path) = (device, path);
        File.WriteAllBytes(path, []);
        _connection = Open("/dev/fuse", ReadWriteAndCloseOnExec);
        if (_connection < 0 || Mount("sluice-power", path, "fuse", 0, $"fd={_connection},rootmode=100000,user_id=0,group_id=0") < 0)
            throw new Win32Exception();
        new Thread(Serve) { IsBackground = true }.Start();
    }

    private enum Operation
    {
        Forget = 2,
        GetAttributes = 3,
        Open = 14,
        Read = 15,
        Write = 16,
        Release = 18,
        Sync = 20,
        Init = 26,
        Interrupt = 36,
        ForgetMany = 42,
    }

    /// <summary>Lazily, because a loop device lets go of its file a little after it was detached.</summary>
    public void Dispose() => SluiceProgram.Succeed("umount", "--lazy", _path);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(int descriptor, Span<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    private void Serve()
    {
        const int Unmounted = 19;
        byte[] request = new byte[2 * MaxTransferBytes];
        byte[] response = new byte[2 * MaxTransferBytes];
        while (true)
        {
            int length = (int)Read(_connection, request, request.Length);
            if (length < 0 && Marshal.GetLastPInvokeError() == Unmounted) break;
            if (length < 0) continue;
            var operation = (Operation)ReadInt32LittleEndian(request.AsSpan(4));
            if (operation is Operation.Forget or Operation.ForgetMany or Operation.Interrupt) continue;
            Array.Clear(response, 0, 128);
            int answer = Answer(operation, request.AsSpan(RequestHeaderBytes..length), response.AsSpan(ResponseHeaderBytes));
            int total = ResponseHeaderBytes + Math.Max(0, answer);
            WriteInt32LittleEndian(response, total);
            WriteInt32LittleEndian(response.AsSpan(4), Math.Min(0, answer));
            request.AsSpan(8, 8).CopyTo(response.AsSpan(8)); // the number of the request
            _ = Write(_connection, response, total);
        }
        _ = Close(_connection);
    }

    private int Answer(Operation operation, ReadOnlySpan<byte> request, Span<byte> response)
    {
        switch (operation)
        {
            case Operation.Init:
                WriteInt32LittleEndian(response, 7);
                WriteInt32LittleEndian(response[4..], 31);
                WriteInt32LittleEndian(response[20..], MaxTransferBytes);
                return 64;
            case Operation.GetAttributes:
                WriteInt64LittleEndian(response[16..], 1); // the inode
                WriteInt64LittleEndian(response[24..], VolatileDevice.SizeBytes);
                WriteInt32LittleEndian(response[76..], 0x8180); // a regular file that its owner reads and writes
                WriteInt32LittleEndian(response[80..], 1); // its links
                return 104;
            case Operation.Open:
                WriteInt32LittleEndian(response[8..], 1); // FOPEN_DIRECT_IO: no page cache must outlast a power cut
                return 16;
            case Operation.Read or Operation.Write: return Transfer(operation, request, response);
            case Operation.Sync: return _device.TryFlush() ? 0 : IoError;
            case Operation.Release: return 0;
            default: return NotImplemented;
        }
    }

    private int Transfer(Operation operation, ReadOnlySpan<byte> request, Span<byte> response)
    {
        (long position, int bytes) = (ReadInt64LittleEndian(request[8..]), ReadInt32LittleEndian(request[16..]));
        if (position % VolatileDevice.BlockBytes != 0 || bytes % VolatileDevice.BlockBytes != 0) return Invalid;
        if (operation == Operation.Read)
        {
            _device.Read(position, response[..bytes]);
            return bytes;
        }
        WriteInt32LittleEndian(response, bytes);
        return _device.TryWrite(position, request.Slice(WriteHeaderBytes, bytes)) ? 8 : IoError;
    }
}
