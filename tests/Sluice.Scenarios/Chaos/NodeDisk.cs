using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Sluice.Scenarios.Chaos;

/// <summary>The disk of one node: an ext4 file system in a file, so that it can be filled or broken without harm to the machine.</summary>
internal sealed partial class NodeDisk(string folder)
{
    private const int OpenForReading = 0;

    /// <summary>Linux's EXT4_IOC_SHUTDOWN.</summary>
    private const uint ShutDown = 0x8004587d;

    /// <summary>Neither the journal nor the data are flushed first, as after a power cut.</summary>
    private const uint WithoutFlush = 2;

    private bool _isMounted;

    public string Root { get; } = Path.Combine(folder, "disk");

    private string Image => Root + ".ext4";

    private string Ballast => Path.Combine(Root, "ballast");

    public void Create()
    {
        Directory.CreateDirectory(Root);
        SluiceProgram.Shell($"mkfs.ext4 -q -m 0 {Image} 8G");
        Mount();
    }

    /// <summary>Takes all free space. The command asks for more than that, so it always fails.</summary>
    public void Fill() => SluiceProgram.Shell($"fallocate -l 8G {Ballast} 2>/dev/null || true");

    public void Free() => File.Delete(Ballast);

    /// <summary>Makes every further read and write fail. What was not flushed is lost.</summary>
    public void Break()
    {
        int root = Open(Root, OpenForReading);
        if (root < 0 || Control(root, ShutDown, WithoutFlush) < 0 || Close(root) < 0) throw new Win32Exception();
    }

    /// <summary>Makes a broken disk work again. No process may use it.</summary>
    public void Repair()
    {
        Unmount();
        Mount();
    }

    public void Unmount()
    {
        if (_isMounted) SluiceProgram.Shell($"umount {Root}");
        _isMounted = false;
    }

    private void Mount()
    {
        SluiceProgram.Shell($"mount -o loop {Image} {Root}");
        _isMounted = true;
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int descriptor, nuint request, in uint argument);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);
}
