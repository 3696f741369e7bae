using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Servers;

/// <summary>What the nodes of Sluice have counted themselves, so that cells can check it. For Apache Kafka, all is 0.</summary>
internal static class ServerUsage
{
    public static long Sum(Server server, Func<DescribeLogDirsResponseUsage, long> count) => server.Nodes.Sum(node =>
    {
        using var admin = new AdminConnection(node.Endpoint);
        var request = new DescribeLogDirsRequest { Topics = [], IncludeStorage = true };
        DescribeLogDirsResponseUsage usage = admin.Ask<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, request).Usage;
        return usage.CountedMs > 0 ? count(usage) : 0;
    });
}
