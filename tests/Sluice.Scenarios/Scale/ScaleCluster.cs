using Sluice.Base.Lanes;
using Sluice.Base.Transports.Epoll;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Scenarios.Capacity;
using Sluice.Stepped.Pretended;

namespace Sluice.Scenarios.Scale;

/// <summary>
/// Three real controllers and two real brokers, with pretended brokers around them. It only grows, so that all cells share one set-up.
/// The real brokers hold the groups and one topic, and know the metadata of all others.
/// </summary>
internal sealed class ScaleCluster : IDisposable
{
    /// <summary>The partitions of each of the first <see cref="ScaleOptions.Topics"/> topics.</summary>
    public const int SmallTopic = 10;

    public const string RealTopic = "real";
    public const int LeaderCheckSeconds = 15;

    private const int LargeTopic = 100;
    private const string Host = "127.0.0.1";
    private const string ClusterId = "4L6g3nShT-eMCtK--X86sw";

    private readonly ThreadScheduler _scheduler = new(TimeProvider.System);
    private readonly Lock _ending = new();

    public ScaleCluster(ScaleOptions options, bool isKafka)
    {
        (Options, IsKafka) = (options, isKafka);
        Nodes = [.. Enumerable.Range(1, 5).Select(id => new NodeProcess(id, isKafka ? ApacheKafka.Program : options.Program)
        {
            HeapMiB = isKafka ? 1024 + (options.KafkaPartitions / 500) : null,
            KeepsFiles = options.KeepsFiles,
        })];
        (int, string, int)[] voters = [.. Controllers.Select(static node => (node.Id, Host, node.ControllerPort))];
        Pretended = new PretendedBrokers(_scheduler, new(ClusterId, voters, new EpollTransport(), Host) { SendsProbes = !isKafka });
    }

    public ScaleOptions Options { get; }

    public bool IsKafka { get; }

    public NodeProcess[] Nodes { get; }

    public NodeProcess[] Controllers => Nodes[..3];

    public NodeProcess[] Brokers => Nodes[3..];

    public NodeProcess ActiveController => Nodes[Pretended.Metadata.LeaderId - 1];

    public PretendedBrokers Pretended { get; }

    public static string HttpAddressOf(NodeProcess node) => $"http://{node.AddressOf(1)}";

    public static double CpuMsOf(NodeProcess node) => node.Process.TotalProcessorTime.TotalMilliseconds;

    public void Start()
    {
        Parallel.ForEach(Nodes, node =>
            SluiceProgram.Succeed(node.Program, "kafka-storage", "format", "-t", ClusterId, "-c", node.Configure(SettingsOf(node))));
        foreach (NodeProcess node in Nodes) node.Start();
        Await("the real brokers run", () => Brokers.All(node => Pretended.Image.Cluster.IsActive(node.Id) && node.IsReady));
    }

    /// <summary>Brings back the brokers that an earlier cell has ended, and adds what is missing of this size.</summary>
    public void GrowTo(int brokers, int partitions)
    {
        Pretended.AreFetching = false;
        foreach (PretendedBroker broker in Pretended.All.Where(static one => one.State != PretendedState.Running)) broker.Start();
        Pretended.GrowTo(brokers);
        AwaitInSync();
        Pretended.Topics.GrowTo(Math.Min(partitions, Options.Topics * SmallTopic), SmallTopic);
        Pretended.Topics.GrowTo(partitions, LargeTopic);
        Await("the topics exist", () => Pretended.Topics.AreCreated);
        if (partitions > 0) PrepareRealBrokers();
        Pretended.AreFetching = true;
        AwaitFetched();
        AwaitRest(Nodes);
    }

    public void AwaitInSync() =>
        Await("all replicas are in sync", () => Pretended.AreAllActive && Pretended.CountUnderReplicated() == 0);

    public void AwaitFetched()
    {
        long offset = Pretended.Image.Provenance.Offset;
        Await("all brokers have the metadata", () => Pretended.All.All(broker => !broker.IsUp || broker.FetchedOffset > offset));
    }

    /// <summary>Gives the nodes some seconds to finish what the set-up has caused, so that it doesn't count for the next cell.</summary>
    public static void AwaitRest(params NodeProcess[] nodes)
    {
        const int WindowMs = 500, MostWindows = 20, RestingCpuMs = 80;
        for (int window = 0; window < MostWindows; window++)
        {
            double[] before = [.. nodes.Select(CpuMsOf)];
            Thread.Sleep(WindowMs);
            if (nodes.Zip(before).All(static one => CpuMsOf(one.First) - one.Second <= RestingCpuMs)) return;
        }
    }

    public void Await(string what, Func<bool> condition)
    {
        if (!TryAwait(condition, Options.Patience)) throw new TimeoutException($"After {Options.Patience}, it is not true that {what}.");
    }

    public bool TryAwait(Func<bool> condition, TimeSpan limit)
    {
        return Until.Holds(Holds, limit, pauseMs: 200);

        bool Holds()
        {
            Pretended.ThrowIfFailed();
            foreach (NodeProcess node in Nodes) node.ThrowIfFailed();
            return condition();
        }
    }

    /// <summary>Each signal calls this on a thread of its own, while the campaign may be ending too.</summary>
    public void EndNodes()
    {
        lock (_ending) Array.ForEach(Nodes, static node => node.Dispose());
    }

    public void Dispose()
    {
        _scheduler.Dispose();
        EndNodes();
        Pretended.Dispose();
    }

    private void PrepareRealBrokers()
    {
        var create = new CreateTopicsRequest { Topics = [PlaceOnRealBrokers(RealTopic), PlaceOnRealBrokers("__consumer_offsets")] };
        create.Topics[1].Configs.Add(new() { Name = "cleanup.policy", Value = "compact" });
        string newest = PretendedTopics.NameOf(Pretended.Topics.Count - 1);
        var describe = new MetadataRequest { Topics = [new() { Name = newest }, new() { Name = RealTopic }] };
        foreach (NodeProcess broker in Brokers)
        {
            using var client = new RawClient(broker, connections: 1);
            client.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, create, expected: ErrorCode.TopicAlreadyExists);
            client.Ask<MetadataResponse>(ApiKey.Metadata, 12, describe);
        }
    }

    /// <summary>Each real broker leads the partition with its index.</summary>
    private CreateTopicsRequestTopic PlaceOnRealBrokers(string name) => new()
    {
        Name = name,
        NumPartitions = -1,
        ReplicationFactor = -1,
        Assignments =
        [
            new() { PartitionIndex = 0, BrokerIds = [Brokers[0].Id, Brokers[1].Id] },
            new() { PartitionIndex = 1, BrokerIds = [Brokers[1].Id, Brokers[0].Id] },
        ],
    };

    /// <summary>All timeouts have their defaults. No real node is in zone 0, which gets lost.</summary>
    private string[] SettingsOf(NodeProcess node)
    {
        string[] role = Controllers.Contains(node)
            ? ["process.roles=controller", $"listeners=CONTROLLER://{node.Controller}"]
            : ["process.roles=broker", $"listeners=PLAINTEXT://{node.Bootstrap}", $"broker.rack=zone-{node.Id % PretendedBrokers.Zones}"];
        return
        [
            .. role, $"controller.quorum.voters={string.Join(',', Controllers.Select(static one => $"{one.Id}@{one.Controller}"))}",
            "auto.create.topics.enable=false", "offsets.topic.num.partitions=2", "offsets.topic.replication.factor=2",
            $"leader.imbalance.check.interval.seconds={LeaderCheckSeconds}",
            $"sluice.http.listeners={HttpAddressOf(node)}", "sluice.metrics.partitions.enable=false", .. Options.Settings,
        ];
    }
}
