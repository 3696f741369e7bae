namespace Sluice.TestKit;

/// <summary>
/// One node or several, of Sluice or Apache Kafka. <see cref="StartAsync"/> sets them up for a campaign. A cluster with logins or other
/// listeners formats and starts its nodes itself.
/// </summary>
public class ProcessCluster(IEnumerable<NodeProcess> nodes) : IDisposable
{
    /// <summary>The system doesn't give such low ports to clients, so that nobody takes the port of a node that was killed.</summary>
    public const int FirstPort = 21_000;

    private KafkaClient? _kafka;

    /// <param name="program">The program of all nodes.</param>
    /// <param name="count">How many there are.</param>
    /// <param name="firstPort">The ports of all nodes follow this one. Without it, each node has ten free ones.</param>
    public ProcessCluster(string program, int count, int? firstPort = null)
        : this(Enumerable.Range(1, count).Select(id => new NodeProcess(id, program, firstPort + (id * NodeProcess.PortCount))))
    {
    }

    public IReadOnlyList<NodeProcess> Nodes { get; } = [.. nodes];

    public virtual IReadOnlyList<NodeProcess> Brokers => Nodes;

    public virtual IReadOnlyList<NodeProcess> Controllers => Nodes;

    /// <summary>The limit of <see cref="WaitUntilAsync"/>.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromMinutes(4);

    /// <summary>The value of <c>--initial-controllers</c>.</summary>
    public string Voters => string.Join(',', Controllers.Select(static node => node.Voter));

    /// <summary>The value of <c>bootstrap.servers</c> for clients that use no proxies.</summary>
    public string Servers => string.Join(',', Brokers.Select(static node => node.Bootstrap));

    /// <summary>The setting for a dynamic quorum of all controllers.</summary>
    public string DynamicQuorum =>
        $"controller.quorum.bootstrap.servers={string.Join(',', Controllers.Select(static node => node.Controller))}";

    /// <summary>The setting for a static quorum of all controllers.</summary>
    public string StaticQuorum =>
        $"controller.quorum.voters={string.Join(',', Controllers.Select(static one => $"{one.Id}@{one.Controller}"))}";

    /// <summary>Manages the cluster. Nothing disturbs its connections.</summary>
    public IAdminClient Admin => LazyInitializer.EnsureInitialized(ref _kafka, CreateAdminClient).Admin;

    /// <summary>Creates a client of its own, as if it were in another process.</summary>
    /// <param name="throughProxies">True if <see cref="NodeProcess.Proxy"/> can disturb it.</param>
    public KafkaClient Connect(bool throughProxies = false) => new(new ClientConfig
    {
        BootstrapServers = string.Join(',', Nodes.Select(node => throughProxies ? node.Proxy.Address : node.Bootstrap)),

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
            DynamicQuorum, "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name=PLAINTEXT",
            "auto.create.topics.enable=false", $"default.replication.factor={count}", $"min.insync.replicas={(count + 1) / 2}",
            $"offsets.topic.replication.factor={count}", "offsets.topic.num.partitions=4", "broker.session.timeout.ms=3000",
            "broker.heartbeat.interval.ms=500", "replica.lag.time.max.ms=6000", "group.initial.rebalance.delay.ms=0",
            "group.min.session.timeout.ms=1000", "group.consumer.min.session.timeout.ms=1000", "group.consumer.session.timeout.ms=3000",
            "group.consumer.min.heartbeat.interval.ms=100", "group.consumer.heartbeat.interval.ms=500",
            $"transaction.state.log.replication.factor={count}", $"transaction.state.log.min.isr={(count + 1) / 2}",
            "transaction.state.log.num.partitions=4", "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
        ];
        foreach (NodeProcess node in Nodes)
        {
            // Clients that begin at a proxy also find the other nodes behind their proxies.
            string direct = $"PLAINTEXT://{node.Bootstrap},CONTROLLER://{node.Controller}";
            string[] listeners =
                [$"listeners={direct},PROXIED://{node.AddressOf(1)}", $"advertised.listeners={direct},PROXIED://{node.Proxy.Address}"];
            node.Format([.. listeners, .. settings, .. moreSettings], "--initial-controllers", Voters);
        }
        await HealAsync();
    }

    /// <summary>Ends all disturbances, and waits until all nodes work.</summary>
    public async Task HealAsync()
    {
        foreach (NodeProcess node in Nodes)
        {
            node.Proxy.Heal();
            if (node.IsRunning) node.Continue();
            else node.Start();
        }
        try
        {
            await Until.ClusterSaysAsync("all nodes work", IsReadyAsync, TimeSpan.FromMinutes(3));
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message} See {string.Join(' ', KeepFiles())}.", late);
        }
    }

    /// <summary>Throws if the time is over, or if a node has ended by itself.</summary>
    public Task WaitUntilAsync(string what, Func<Task<bool>> condition) => Until.ClusterSaysAsync(what, () =>
    {
        ThrowIfFailed();
        return condition();
    }, Patience);

    public Task WaitUntilInSyncAsync() => WaitUntilAsync("all brokers work, and all replicas are in sync", async () =>
        (await Admin.DescribeClusterAsync()).Brokers.Count(static broker => !broker.IsFenced) == Brokers.Count
        && (await Admin.DescribeAllTopicsAsync()).SelectMany(static topic => topic.Partitions)
            .All(static partition => partition.InSync.Count == partition.Replicas.Count));

    public async Task<NodeProcess> FindActiveControllerAsync()
    {
        int id = 0;
        await WaitUntilAsync("the quorum has a leader", async () => (id = (await Admin.DescribeMetadataQuorumAsync()).LeaderId) > 0);
        return Nodes[id - 1];
    }

    /// <summary>Throws if a node has ended by itself.</summary>
    public void ThrowIfFailed()
    {
        foreach (NodeProcess node in Nodes) node.ThrowIfFailed();
    }

    /// <summary>Lets the files of the nodes stay, and returns where the nodes log.</summary>
    public IEnumerable<string> KeepFiles()
    {
        foreach (NodeProcess node in Nodes) node.KeepsFiles = true;
        return Nodes.Select(static node => node.LogFile!);
    }

    /// <summary>Kills all nodes that are running.</summary>
    public void Kill()
    {
        foreach (NodeProcess node in Nodes.Where(static node => node.IsRunning)) node.Kill();
    }

    public virtual void Dispose()
    {
        _kafka?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        foreach (NodeProcess node in Nodes) node.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Creates the client of <see cref="Admin"/>.</summary>
    protected virtual KafkaClient CreateAdminClient() => Connect();

    private async Task<bool> IsReadyAsync() => Nodes.All(static node => ServerProperties.IsListening(node.Port))
        && (await Admin.DescribeClusterAsync()).Brokers.Count(static broker => !broker.IsFenced) == Nodes.Count;
}
