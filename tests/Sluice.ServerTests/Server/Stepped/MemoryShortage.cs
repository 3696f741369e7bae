using Sluice.Storage.Disks.Memory;

namespace Sluice.Tests.Server.Stepped;

/// <summary>While it lasts, whoever reads from a file in the folder finds no memory.</summary>
internal sealed class MemoryShortage(string folder = "/") : IDiskFaults
{
    public bool HasBegun { get; set; }

    public DiskFault Before(in DiskOperation operation) =>
        HasBegun && operation.Kind == DiskOperationKind.Read && operation.Path.StartsWith(folder, StringComparison.Ordinal)
            ? throw new InsufficientMemoryException()
            : default;
}
