namespace Sluice.Scenarios.Outages;

/// <summary>The faults of <c>./campaign outages</c>.</summary>
internal static class OutageFaults
{
    private const string Sometimes = "numgen random mod 100 < 30";
    private const int LargestPacketBytes = 1_000;
    private const int LinkDownMs = 3_000;
    private const int LinkUpMs = 2_000;

    public static IReadOnlyList<OutageFault> All { get; } =
    [
        new("split", "S is cut from the other nodes, but not from clients", static cast => Cut(cast.Sick, cast.Others)),
        new("rejected", "A firewall resets all between S and the other nodes", static cast =>
        {
            cast.Sick.RejectArriving(From(cast.Others));
            foreach (NamespaceNode other in cast.Others) other.RejectArriving(From([cast.Sick]));
        }),
        new("silent", "All packets of S are dropped", static cast =>
        {
            cast.Sick.DropArriving("iifname eth0");
            cast.Sick.DropLeaving();
        }) { DropsClients = true },
        new("broker-port-in", "The port for brokers of S is closed", static cast => Close(cast.Sick, NamespaceNode.BrokerPort))
        {
            NeedsBroker = true,
        },
        new("broker-port-out", "S can't reach the others' ports for brokers", static cast =>
        {
            foreach (NamespaceNode other in cast.Others)
                other.DropArriving($"ip saddr {cast.Sick.Host} tcp dport {NamespaceNode.BrokerPort}");
        }) { NeedsBroker = true },
        new("mtu", $"Packets above {LargestPacketBytes} bytes are dropped between S and the other brokers", static cast =>
        {
            foreach (string port in new[] { "sport", "dport" })
                Cut(cast.Sick, cast.Others, $"tcp {port} {NamespaceNode.BrokerPort} meta length > {LargestPacketBytes}");
        }) { NeedsBroker = true, RecordBytes = 2 * LargestPacketBytes },
        new("client-port", "The port for clients of S is closed", static cast => Close(cast.Sick, NamespaceNode.ClientPort))
        {
            NeedsBroker = true, DropsClients = true,
        },
        new("link", "One link is cut", static cast => Cut(cast.Sick, [cast.Peer])) { IsNamedIn = NamesAnEnd },
        new("lossy", "One link loses 30 % of its packets", static cast => Cut(cast.Sick, [cast.Peer], Sometimes))
        {
            IsNamedIn = NamesAnEnd, LastsWhole = true,
        },
        new("flapping", "One link is down for 3 s and up for 2 s", FlapAsync) { IsNamedIn = NamesAnEnd, LastsWhole = true },
        new("data-disk", "The data disk of S hangs", static cast => cast.Machine.SetDisk(DiskState.Hung, cast.Sick.DataDirectory))
        {
            NeedsBroker = true,
        },
        new("only-disk", "The only disk of S hangs", static cast => cast.Machine.SetDisk(DiskState.Hung, cast.Sick.Folder)),
        new("fsync", "Only fsync hangs on S", static cast => cast.Machine.SetDisk(DiskState.FlushesHung, cast.Sick.Folder))
        {
            LastsWhole = true,
        },
        new("slow-disk", $"Each write of S takes {SickMachine.SlowDiskMs} ms",
            static cast => cast.Machine.SetDisk(DiskState.Slow, cast.Sick.Folder)),
        new("clock", "The clock of S is 30 days ahead", static cast => cast.Machine.SetClockAhead(TimeSpan.FromDays(30))),
        new("kill", "S is killed", static cast => cast.Sick.Kill()),
        new("no-quorum", "The quorum is lost, and all brokers run", static cast =>
        {
            foreach (NamespaceNode controller in cast.Cluster.Controllers) Close(controller, NamespaceNode.QuorumPort);
        }) { IsNamedIn = static (_, _) => true, LastsWhole = true },
        new("new-node", "A new node's port for brokers is closed", AddUnreachableBrokerAsync)
        {
            IsNamedIn = static (cast, problems) => HealthWatch.Names(problems, cast.Cluster.All.Count + 1)
                && problems.Contains($"{NamespaceNode.BrokerPort}", StringComparison.Ordinal),
            LastsWhole = true,
        },
    ];

    private static bool NamesAnEnd(Cast cast, string problems) =>
        HealthWatch.Names(problems, cast.Sick.Id) || HealthWatch.Names(problems, cast.Peer.Id);

    private static void Close(NamespaceNode node, int port) => node.DropArriving($"tcp dport {port}");

    private static string From(IEnumerable<NamespaceNode> nodes) =>
        $"ip saddr {{ {string.Join(", ", nodes.Select(static node => node.Host))} }}";

    private static void Cut(NamespaceNode node, IEnumerable<NamespaceNode> others, string condition = "")
    {
        node.DropArriving($"{From(others)} {condition}");
        foreach (NamespaceNode other in others) other.DropArriving($"ip saddr {node.Host} {condition}");
    }

    private static async Task<string?> FlapAsync(Cast cast, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            Cut(cast.Sick, [cast.Peer]);
            await Task.Delay(LinkDownMs, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cast.Sick.OpenFirewall();
            cast.Peer.OpenFirewall();
            await Task.Delay(LinkUpMs, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        return null;
    }

    private static async Task<string?> AddUnreachableBrokerAsync(Cast cast, CancellationToken end)
    {
        using NamespaceNode added = cast.Cluster.PrepareNewBroker();
        Close(added, NamespaceNode.BrokerPort);
        added.Start();
        await Task.Delay(Timeout.Infinite, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await CheckAndRemoveAsync(cast.Cluster, added);
    }

    /// <summary>A topic that is created now must get no replica on the new broker.</summary>
    private static async Task<string?> CheckAndRemoveAsync(OutageCluster cluster, NamespaceNode added)
    {
        const string Topic = "after-the-new-node";
        bool isRegistered = (await cluster.Admin.DescribeClusterAsync()).Brokers.Any(broker => broker.Id == added.Id);
        await cluster.Admin.CreateTopicAsync(Topic, partitions: 4 * cluster.Options.Brokers);
        int replicas = 0;
        await cluster.WaitUntilAsync("the new topic is known", async () =>
        {
            replicas = (await cluster.Admin.DescribeTopicAsync(Topic)).Partitions.Count(partition => partition.Replicas.Contains(added.Id));
            return true;
        });
        await cluster.Admin.DeleteTopicAsync(Topic);
        added.Kill();
        added.OpenFirewall();
        if (!isRegistered) return $"node {added.Id} has not registered before the fault ended";
        await cluster.Admin.UnregisterBrokerAsync(added.Id);
        return replicas > 0 ? $"node {added.Id} got {replicas} replicas" : null;
    }
}
