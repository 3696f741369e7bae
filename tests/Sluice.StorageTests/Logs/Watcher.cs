using Sluice.Storage.Disks.Memory;

namespace Sluice.Tests.Storage.Logs;

/// <summary>Reports each operation of a disk before it happens, and lets all of them succeed.</summary>
internal sealed class Watcher(Action<DiskOperation> onOperation) : IDiskFaults
{
    public DiskFault Before(in DiskOperation operation)
    {
        onOperation(operation);
        return default;
    }
}
