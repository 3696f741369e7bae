using Sluice.Load.Servers;

namespace Sluice.Load.Measuring;

/// <summary>The resources that the nodes of a server used together during a run.</summary>
internal sealed record ServerReading(ProcessReading Cpu, double ResidentMiB, double PeakMiB, double AllocatedBytes)
{
    /// <summary>Returns what the nodes have used since their start.</summary>
    public static ServerReading SinceStart(IReadOnlyList<Node> nodes) => Since(default, nodes);

    /// <summary>Returns what the nodes have used since an earlier reading of their CPU time.</summary>
    public static ServerReading Since(ProcessReading earlier, IReadOnlyList<Node> nodes) => new(
        ProcessReading.Of(nodes) - earlier,
        nodes.Sum(node => MemoryReading.ResidentMiB(node.ProcessId)),
        nodes.Sum(node => MemoryReading.PeakMiB(node.ProcessId)),
        double.NaN);
}
