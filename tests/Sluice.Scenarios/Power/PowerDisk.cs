namespace Sluice.Scenarios.Power;

/// <summary>The data directory of a node, as a real file system on a loop device whose power can be cut.</summary>
internal sealed class PowerDisk(NodeProcess node) : IDisposable
{
    private FuseFile? _file;
    private string? _loop;
    private bool _isMounted;

    public VolatileDevice Device { get; } = new();

    private string FilePath => Path.Combine(node.Folder, "disk");

    public void Create(string fileSystem)
    {
        Directory.CreateDirectory(node.DataDirectory);
        _file = new FuseFile(Device, FilePath);
        Attach();
        SluiceProgram.Succeed($"mkfs.{fileSystem}", "-q", _loop!);
        Mount();
    }

    /// <summary>Does what the machine's next start would. The power must be cut, and the node killed.</summary>
    public void Reboot()
    {
        Detach(); // whatever the page cache still has is refused by the device
        Device.RestorePower();
        Attach();
        Mount();

        // The machine has the same boot id as before, from which the node would conclude that only its process has ended.
        File.Delete(Path.Combine(node.DataDirectory, ".sluice_boot"));
    }

    public void Dispose()
    {
        if (node.IsRunning) node.Kill();
        Detach();
        _file?.Dispose();
        _file = null;
    }

    private void Attach() =>
        _loop = SluiceProgram.Succeed("losetup", "--find", "--show", "--sector-size", $"{VolatileDevice.BlockBytes}", FilePath).Trim();

    private void Mount()
    {
        SluiceProgram.Succeed("mount", _loop!, node.DataDirectory);
        _isMounted = true;
    }

    private void Detach()
    {
        if (_isMounted) SluiceProgram.Succeed("umount", node.DataDirectory);
        _isMounted = false;
        if (_loop is not null) SluiceProgram.Succeed("losetup", "--detach", _loop);
        _loop = null;
    }
}
