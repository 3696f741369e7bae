using System.Diagnostics;

namespace Sluice.Scenarios.Clusters;

/// <summary>One node or several, of Sluice or Apache Kafka.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly KafkaClient _kafka;

    public Cluster(string program, int count, int firstPort = Node.FirstPort)
    {
        Nodes = [.. Enumerable.Range(1, count).Select(id => new Node(id, program, firstPort))];
        _kafka = Connect();
    }

    public IReadOnlyList<Node> Nodes { get; }

    /// <summary>The value of <c>bootstrap.servers</c> for clients that use no proxies.</summary>
    public string Servers => string.Join(',', Nodes.Select(static node => node.Address));

    /// <summary>Manages the cluster. Nothing disturbs its connections.</summary>
    public IAdminClient Admin => _kafka.Admin;

    /// <summary>Creates a client of its own, as if it were in another process.</summary>
    /// <param name="throughProxies">True if <see cref="Node.Proxy"/> can disturb it.</param>
    public KafkaClient Connect(bool throughProxies = false) => new(new ClientConfig
    {
        BootstrapServers = string.Join(',', Nodes.Select(node => throughProxies ? node.Proxy.Address : node.Address)),

        // With the long default times, a scenario would be over before the client notices anything.
        RequestTimeoutMs = 3_000,
        DefaultApiTimeoutMs = 20_000,
        SocketConnectionSetupTimeoutMs = 2_000,
        MetadataMaxAgeMs = 1_000,
    });

    /// <summary>Starts the nodes for the first time, with sessions that end soon.</summary>
    public async Task StartAsync(params string[] moreSettings)
    {
        int count = Nodes.Count;
        string[] settings =
        [
            $"controller.quorum.bootstrap.servers={string.Join(',', Nodes.Select(static node => node.Controller))}",
            "auto.create.topics.enable=false", $"default.replication.factor={count}", $"min.insync.replicas={(count + 1) / 2}",
            $"offsets.topic.replication.factor={count}", "offsets.topic.num.partitions=4", "broker.session.timeout.ms=3000",
            "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=6000", "group.initial.rebalance.delay.ms=0",
            "group.min.session.timeout.ms=1000", "group.consumer.min.session.timeout.ms=1000", "group.consumer.session.timeout.ms=3000",
            "group.consumer.min.heartbeat.interval.ms=100", "group.consumer.heartbeat.interval.ms=500",
            $"transaction.state.log.replication.factor={count}", $"transaction.state.log.min.isr={(count + 1) / 2}",
            "transaction.state.log.num.partitions=4", "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
        ];
        string voters = string.Join(',', Nodes.Select(static node => node.Voter));
        foreach (Node node in Nodes) node.Format([.. settings, .. moreSettings], "--initial-controllers", voters);
        await HealAsync();
    }

    /// <summary>Ends all disturbances, and waits until all nodes work.</summary>
    public async Task HealAsync()
    {
        foreach (Node node in Nodes)
        {
            node.Proxy.Heal();
            if (node.IsRunning) node.Continue();
            else node.Start();
        }
        long start = Stopwatch.GetTimestamp();
        while (!await IsReadyAsync())
        {
            if (Stopwatch.GetElapsedTime(start) > Patience)
                throw new TimeoutException($"Not all nodes work after {Patience}. See {string.Join(' ', KeepFiles())}.");
            await Task.Delay(100);
        }
    }

    /// <summary>Lets the files of the nodes stay, and returns where the nodes log.</summary>
    public IEnumerable<string> KeepFiles()
    {
        foreach (Node node in Nodes) node.KeepsFiles = true;
        return Nodes.Select(static node => node.LogFile);
    }

    /// <summary>Kills all nodes that are running.</summary>
    public void Kill()
    {
        foreach (Node node in Nodes.Where(static node => node.IsRunning)) node.Kill();
    }

    public async ValueTask DisposeAsync()
    {
        await _kafka.DisposeAsync();
        foreach (Node node in Nodes) node.Dispose();
    }

    private async Task<bool> IsReadyAsync()
    {
        if (!Nodes.All(static node => node.IsListening())) return false;
        try
        {
            ClusterDescription cluster = await Admin.DescribeClusterAsync();
            return cluster.Brokers.Count == Nodes.Count && !cluster.Brokers.Any(static broker => broker.IsFenced);
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
