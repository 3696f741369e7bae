using Sluice.Storage.Disks.Memory;

namespace Sluice.Stepped;

/// <summary>Makes a machine so short of memory that it evicts each page as soon as it was read.</summary>
internal sealed class NoPageCache : IDiskFaults
{
    public DiskFault Before(in DiskOperation operation) => new() { Evicts = true };
}
