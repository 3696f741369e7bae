using Sluice.Scenarios.Chaos;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Scenarios.Outages;

/// <summary>Nodes with default timers, in network namespaces. Clients, brokers and controllers have a port each.</summary>
internal sealed class OutageCluster : ProcessCluster
{
    private const int SeparateControllers = 3;
    private const int MaxCombinedNodes = 5;
    private const short MetadataVersion = 8;
    private const string DemotedSetting = "sluice.demotion.brokers";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);
    private static readonly string[] CoordinatorTopics = ["__consumer_offsets", "__transaction_state"];

    private readonly string _library;
    private DelayLine? _delay;

    private OutageCluster(OutageOptions options, string folder, string library, OutageNode[] nodes)
        : base(nodes) => (Options, Folder, _library, All) = (options, folder, library, nodes);

    public OutageOptions Options { get; }

    public string Folder { get; }

    public IReadOnlyList<OutageNode> All { get; }

    public OutageNode[] Brokers => [.. All.Where(static node => node.IsBroker)];

    public OutageNode[] Controllers => [.. All.Where(static node => node.IsController)];

    public string ClientServers => string.Join(',', Brokers.Select(static node => $"{node.Address}:{OutageNode.ClientPort}"));

    /// <summary>The certificate that clients trust, or null without TLS.</summary>
    public string? Authority => Options.HasTls ? $"{Folder}/certs/ca.pem" : null;

    /// <summary>The settings with which the clients of Java and Sluice connect.</summary>
    public string ClientSettingsFile => $"{Folder}/client.properties";

    private string[] Trust => Authority is null ? [] : ["ssl.truststore.type=PEM", $"ssl.truststore.location={Authority}"];

    private string Security => Options.HasTls ? "SSL" : "PLAINTEXT";

    private int NewBrokerId => All.Count + 1;

    public static OutageCluster Create(OutageOptions options, string folder)
    {
        string library = SickMachine.Compile(folder), program = options.IsApache ? ApacheKafka.Program : options.Program;
        IEnumerable<int> ids = Enumerable.Range(1, options.Brokers + (options.HasSeparateControllers ? SeparateControllers : 0));
        IEnumerable<OutageNode> nodes = ids.Select(id => new OutageNode(id, program, folder, library)
        {
            IsBroker = id <= options.Brokers,
            IsController = options.HasSeparateControllers ? id > options.Brokers : id <= MaxCombinedNodes,
        });
        return new OutageCluster(options, folder, library, [.. nodes]);
    }

    public async Task FoundAsync()
    {
        NodeNetwork.Create(NewBrokerId);
        if (Options.DelayMs > 0) _delay = new DelayLine(NewBrokerId, TimeSpan.FromMilliseconds(Options.DelayMs / 2.0));
        if (Options.HasTls)
        {
            IEnumerable<string> hosts = Enumerable.Range(1, NewBrokerId).Select(static id => $"--host={NodeNetwork.AddressOf(id)}");
            SluiceProgram.Succeed(SluiceProgram.Path, ["tls", "dev-certs", $"{Folder}/certs", .. hosts]);
        }
        string[] connection = [$"bootstrap.servers={ClientServers}", $"security.protocol={Security}", .. Trust];
        await File.WriteAllLinesAsync(ClientSettingsFile, connection);
        Parallel.ForEach(All, Format);
        await RestoreAsync();
    }

    /// <summary>Formats one more broker, which the caller starts and disposes.</summary>
    public OutageNode PrepareNewBroker()
    {
        var node = new OutageNode(NewBrokerId, All[0].Program, Folder, _library) { IsBroker = true, IsController = false };
        foreach (string directory in Directory.GetDirectories(node.Folder)) Directory.Delete(directory, recursive: true);
        Format(node);
        return node;
    }

    /// <summary>Creates a client with default settings.</summary>
    public KafkaClient ConnectAs(string clientId)
    {
        ClientConfig config = Config.FromFile<ClientConfig>(ClientSettingsFile);
        config.ClientId = clientId;
        return new KafkaClient(config);
    }

    /// <summary>Ends all faults, starts the nodes that don't run, and waits until all replicas are in sync and nobody is demoted.</summary>
    public async Task RestoreAsync()
    {
        foreach (OutageNode node in All)
        {
            node.Heal();
            if (!node.IsRunning) node.Start();
        }
        await WaitUntilAsync("all brokers are in sync, and none is demoted", async () =>
            (await Admin.DescribeClusterAsync()).Brokers.Count(static broker => !broker.IsFenced) == Options.Brokers
            && (await Admin.DescribeAllTopicsAsync()).SelectMany(static topic => topic.Partitions)
                .All(static partition => partition.InSync.Count == partition.Replicas.Count)
            && await ReadDemotedAsync() is null);
    }

    /// <summary>Returns the ids of the demoted brokers, or null if there are none.</summary>
    public async Task<string?> ReadDemotedAsync() =>
        (await Admin.DescribeConfigAsync(ConfigTarget.AllBrokers)).GetValueOrDefault(DemotedSetting)?.Value is [_, ..] ids ? ids : null;

    public async Task<OutageNode> FindActiveControllerAsync()
    {
        int id = 0;
        await WaitUntilAsync("the quorum has a leader", async () => (id = (await Admin.DescribeMetadataQuorumAsync()).LeaderId) > 0);
        return All[id - 1];
    }

    /// <summary>Creates topics whose partitions have these replicas, and waits until all brokers know them.</summary>
    public async Task CreateTopicsAsync(IReadOnlyList<int>[] replicas, params string[] names)
    {
        await WaitUntilAsync("the topics are created", async () =>
            (await Admin.CreateTopicsAsync(names.Select(name => new NewTopic(name) { Replicas = replicas })))
                .All(static topic => topic.IsSuccess || topic.Error?.Code == ErrorCode.TopicAlreadyExists));

        // A consumer of librdkafka that is told of no such topic asks again only after minutes.
        await using KafkaClient client = ConnectAs("campaign");
        foreach ((OutageNode broker, string name) in from broker in Brokers from name in names select (broker, name))
            await WaitUntilAsync($"{broker.Name} knows {name}", async () => await AskForLeaderAsync(client, broker, name) is not null);
    }

    /// <summary>Lets the first of these brokers coordinate all groups and transactions. Both topics have only one partition.</summary>
    public async Task MoveCoordinatorsAsync(IReadOnlyList<int> replicas)
    {
        foreach (string topic in CoordinatorTopics)
        {
            var partition = new TopicPartition(topic, 0);
            var move = new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = replicas };
            await WaitUntilAsync($"node {replicas[0]} leads {topic}", async () =>
            {
                PartitionDescription now = (await Admin.DescribeTopicAsync(topic)).Partitions[0];
                if (!now.Replicas.SequenceEqual(replicas)) await Admin.AlterPartitionReassignmentsAsync(move);
                else if (now.Leader != replicas[0]) await Admin.ElectLeadersAsync([partition]);
                else return now.InSync.Count == replicas.Count;
                return false;
            });
        }
    }

    /// <summary>Asks one broker who leads the first partition of a topic. Returns null if it knows of no leader, or is silent.</summary>
    public static async Task<int?> AskForLeaderAsync(KafkaClient client, OutageNode broker, string topic)
    {
        var request = new WireWriter();
        new MetadataRequest { Topics = [new() { Name = topic }] }.Write(request, MetadataVersion);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        try
        {
            byte[] body = await client.SendRequestAsync(
                broker.Address, OutageNode.ClientPort, ApiKey.Metadata, MetadataVersion, request.Written.ToArray(), limit.Token);
            var response = new MetadataResponse();
            var reader = new WireReader(body, maxElements: 10_000);
            response.Read(ref reader, MetadataVersion);
            int? leader = response.Topics[0].Partitions.FirstOrDefault(static partition => partition.PartitionIndex == 0)?.LeaderId;
            return leader > 0 ? leader : null;
        }
        catch (Exception silence) when (silence is KafkaException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Throws if the time is over, or if a node has ended by itself.</summary>
    public Task WaitUntilAsync(string what, Func<Task<bool>> condition) => Until.ClusterSaysAsync(what, () =>
    {
        ThrowIfFailed();
        return condition();
    }, Patience);

    public override void Dispose()
    {
        base.Dispose();
        _delay?.Dispose();
    }

    protected override KafkaClient CreateAdminClient()
    {
        ClientConfig config = Config.FromFile<ClientConfig>(ClientSettingsFile);
        (config.RequestTimeoutMs, config.DefaultApiTimeoutMs, config.MetadataMaxAgeMs) = (5_000, 20_000, 1_000);
        return new KafkaClient(config);
    }

    private void Format(OutageNode node)
    {
        string[] addresses = [.. Controllers.Select(static voter => $"{voter.Address}:{OutageNode.QuorumPort}")];
        List<string> settings =
        [
            .. node.ListOwnSettings(Options), $"controller.quorum.bootstrap.servers={string.Join(',', addresses)}",
            $"listener.security.protocol.map=CLIENT:{Security},BROKER:{Security},CONTROLLER:{Security},EXTERNAL:{Security}",
            "inter.broker.listener.name=BROKER", "auto.create.topics.enable=false", "default.replication.factor=3", "min.insync.replicas=2",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "group.initial.rebalance.delay.ms=0",
            "log.retention.check.interval.ms=2000", "log.initial.task.delay.ms=0", "log.cleaner.dedupe.buffer.size=4194304", .. Trust,
        ];
        if (Options.HasTls) settings.AddRange("ssl.keystore.type=PEM", $"ssl.keystore.location={Folder}/certs/server.pem");

        // A short hold-down time only makes healing quick. A healthy run keeps the default, so that it sees each demotion.
        if (!Options.IsApache && !Options.IsHealthyRun) settings.Add("sluice.demotion.hold.ms=5000");
        if (Options.IsHealthyRun) node.HideExternalListener();
        string voters = string.Join(',', Controllers.Zip(addresses, static (voter, at) => $"{voter.Id}@{at}:{voter.DirectoryId}"));
        string[] quorum = node.IsController ? ["--initial-controllers", voters] : ["--no-initial-controllers"];
        node.Format([.. settings, .. Options.Settings], quorum);
    }
}
