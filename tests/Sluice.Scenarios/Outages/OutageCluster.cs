using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Scenarios.Outages;

/// <summary>Gives the nodes of a namespace cluster the roles and TLS of the options, and disks and clocks that can be sick.</summary>
internal sealed class OutageCluster : NamespaceCluster
{
    private const int SeparateControllers = 3;
    private const int MaxCombinedNodes = 5;
    private const short MetadataVersion = 8;
    private const string DemotedSetting = "sluice.demotion.brokers";
    private const int ExternalPort = 9095;

    /// <summary>Where the external listener is advertised. Nobody reaches it, as when it lies behind NAT.</summary>
    private const int UnreachablePort = 19_095;

    private static readonly string[] CoordinatorTopics = ["__consumer_offsets", "__transaction_state"];

    public OutageCluster(OutageOptions options, string folder)
        : base(
            options.IsApache ? ApacheKafka.Program : options.Program, folder,
            options.Brokers + (options.HasSeparateControllers ? SeparateControllers : 0))
    {
        Options = options;
        Machines = [.. All.Select(static node => new SickMachine($"{node.Folder}/steering"))];
        string library = SickMachine.Compile(folder);
        foreach ((NamespaceNode node, SickMachine machine) in All.Zip(Machines))
        {
            node.IsBroker = node.Id <= options.Brokers;
            node.IsController = options.HasSeparateControllers ? !node.IsBroker : node.Id <= MaxCombinedNodes;
            node.Wrapper = [.. node.Wrapper, "env", $"LD_PRELOAD={library}", $"SICK_MACHINE={machine.SteeringFile}"];
        }
        if (options.DelayMs > 0) NodeNetwork.Delay(All.Count + 1, options.DelayMs);
        IEnumerable<string> hosts = Enumerable.Range(1, All.Count + 1).Select(static id => $"--host={NodeNetwork.AddressOf(id)}");
        if (options.HasTls) SluiceProgram.Succeed(options.Program, ["tls", "dev-certs", $"{folder}/certs", .. hosts]);
        File.WriteAllLines(ClientSettingsFile, Connection);
    }

    public OutageOptions Options { get; }

    public SickMachine[] Machines { get; }

    public override string[] Connection => [.. base.Connection, $"security.protocol={Security}", .. Trust];

    public string ClientSettingsFile => $"{Folder}/client.properties";

    private string[] Trust => Options.HasTls ? ["ssl.truststore.type=PEM", $"ssl.truststore.location={Folder}/certs/ca.pem"] : [];

    private string Security => Options.HasTls ? "SSL" : "PLAINTEXT";

    /// <summary>Formats one more broker, which the caller starts and disposes.</summary>
    public NamespaceNode PrepareNewBroker()
    {
        NamespaceNode node = CreateSpare();
        foreach (string directory in Directory.GetDirectories(node.Folder)) Directory.Delete(directory, recursive: true);
        Format(node, Options.Settings);
        return node;
    }

    /// <summary>Ends all faults, starts the nodes that don't run, and waits until all replicas are in sync and nobody is demoted.</summary>
    public async Task RestoreAsync()
    {
        foreach (NamespaceNode node in All)
        {
            node.OpenFirewall();
            Machines[node.Id - 1].Heal();
            if (!node.IsRunning) node.Start();
        }
        await WaitUntilInSyncAsync();
        await WaitUntilAsync("no broker is demoted", async () => await ReadDemotedAsync() is null);
        await WaitUntilInSyncAsync();
    }

    /// <summary>Returns the ids of the demoted brokers, or null if there are none.</summary>
    public async Task<string?> ReadDemotedAsync() =>
        (await Admin.DescribeConfigAsync(ConfigTarget.AllBrokers)).GetValueOrDefault(DemotedSetting)?.Value is [_, ..] ids ? ids : null;

    /// <summary>Creates topics whose partitions have these replicas, and waits until all brokers know them.</summary>
    public async Task CreateTopicsAsync(IReadOnlyList<int>[] replicas, params string[] names)
    {
        await WaitUntilAsync("the topics are created", async () =>
            (await Admin.CreateTopicsAsync(names.Select(name => new NewTopic(name) { Replicas = replicas })))
                .All(static topic => topic.IsSuccess || topic.Error?.Code == ErrorCode.TopicAlreadyExists));

        // A consumer of librdkafka that is told of no such topic asks again only after minutes.
        await using KafkaClient client = ConnectWith();
        foreach ((NamespaceNode broker, string name) in from broker in Brokers from name in names select (broker, name))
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
    public static async Task<int?> AskForLeaderAsync(KafkaClient client, NamespaceNode broker, string topic)
    {
        var request = new WireWriter();
        new MetadataRequest { Topics = [new() { Name = topic }] }.Write(request, MetadataVersion);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        try
        {
            byte[] body = await client.SendRequestAsync(
                broker.Host, NamespaceNode.ClientPort, ApiKey.Metadata, MetadataVersion, request.Written.ToArray(), limit.Token);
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

    protected override void Format(NamespaceNode node, string[] settings)
    {
        List<string> own =
        [
            $"listener.security.protocol.map=CLIENT:{Security},BROKER:{Security},CONTROLLER:{Security},EXTERNAL:{Security}",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "group.initial.rebalance.delay.ms=0",
            "log.retention.check.interval.ms=2000", "log.initial.task.delay.ms=0", "log.cleaner.dedupe.buffer.size=4194304", .. Trust,
            "auto.create.topics.enable=false",
        ];
        if (Options.HasTls) own.AddRange("ssl.keystore.type=PEM", $"ssl.keystore.location={Folder}/certs/server.pem");

        // A short hold-down time only makes healing quick. A healthy run keeps the default, so that it sees each demotion.
        if (!Options.IsApache && !Options.IsHealthyRun) own.Add("sluice.demotion.hold.ms=5000");
        if (node.IsBroker && !Options.HasOneDirectory) own.Add($"metadata.log.dir={node.Folder}/metadata");
        if (node.IsBroker && Options.IsHealthyRun)
        {
            string listeners = $"{node.Listeners},EXTERNAL://{node.Host}";
            own.AddRange($"listeners={listeners}:{ExternalPort}", $"advertised.listeners={listeners}:{UnreachablePort}");
            node.DropArriving($"tcp dport {UnreachablePort}", isLasting: true);
        }
        base.Format(node, [.. own, .. settings]);
    }
}
