using System.Security.Cryptography;

namespace Sluice.Scenarios.Chaos;

using Confluent.Kafka;
using Confluent.Kafka.Admin;

/// <summary>Three combined nodes, each a process with a network of its own, and a topic that has a replica on each.</summary>
internal sealed class ChaosCluster : IDisposable
{
    public const string Topic = "records";
    public const int PartitionCount = 4;
    private const int NodeCount = 3;

    private readonly ChaosNode[] _nodes;
    private readonly int _sessionTimeoutMs;

    /// <summary>Prepares a cluster.</summary>
    /// <param name="folder">The folder for all nodes.</param>
    /// <param name="sessionTimeoutMs">A broker that is silent for so long loses its partitions. 0 means Kafka's default.</param>
    public ChaosCluster(string folder, int sessionTimeoutMs)
    {
        _nodes = [.. Enumerable.Range(1, NodeCount).Select(id => new ChaosNode(id, Path.Combine(folder, $"node-{id}")))];
        _sessionTimeoutMs = sessionTimeoutMs;
        ClientLog = Path.Combine(folder, "clients.log");
    }

    public static string Bootstrap { get; } =
        string.Join(',', Enumerable.Range(1, NodeCount).Select(static id => $"{NodeNetwork.AddressOf(id)}:9092"));

    /// <summary>The file for what librdkafka logs.</summary>
    public string ClientLog { get; }

    public void Start()
    {
        NodeNetwork.Create(NodeCount);
        string[] addresses = [.. _nodes.Select(static node => $"{NodeNetwork.AddressOf(node.Id)}:9093")];
        string controllers = string.Join(',', _nodes.Zip(addresses, static (node, at) => $"{node.Id}@{at}:{node.DirectoryId}"));
        List<string> settings =
        [
            $"controller.quorum.bootstrap.servers={string.Join(',', addresses)}",
            "default.replication.factor=3", "min.insync.replicas=2", "log.segment.bytes=1048576",
        ];
        if (_sessionTimeoutMs > 0)
        {
            settings.Add($"broker.session.timeout.ms={_sessionTimeoutMs}");
            settings.Add($"broker.heartbeat.interval.ms={_sessionTimeoutMs / 4}");
            settings.Add($"replica.lag.time.max.ms={_sessionTimeoutMs * 2}");
        }
        foreach (ChaosNode node in _nodes) node.Prepare(settings, controllers);
        foreach (ChaosNode node in _nodes) node.Start();
        using IAdminClient admin = Admin();
        Patience.WaitUntil("the topic can be created", () => TryCreate(admin));
    }

    /// <summary>Finds the node that a fault is about to hit.</summary>
    public ChaosNode Find(Victim victim)
    {
        int id = victim switch
        {
            Victim.Leader => ReadPartitions()[0].Leader,
            Victim.Controller => _nodes.Select(static node => node.ReadQuorumState()).Where(static state => state.Leader > 0).Max().Leader,
            _ => victim - Victim.Node1 + 1,
        };
        return _nodes[Math.Max(id, 1) - 1];
    }

    public void Begin(FaultKind kind, ChaosNode node)
    {
        if (kind == FaultKind.Kill) node.Kill();
        else if (kind == FaultKind.Restart) node.ShutDown();
        else if (kind == FaultKind.Pause) node.Pause();
        else if (kind == FaultKind.FullDisk) node.Disk.Fill();
        else if (kind == FaultKind.FailingDisk) node.Disk.Break();
        else if (kind == FaultKind.RollingRestart) RestartAll();
        else Cut(kind, node, isLost: true);
    }

    public void End(FaultKind kind, ChaosNode node)
    {
        if (kind is FaultKind.Kill or FaultKind.Restart) node.Start();
        else if (kind == FaultKind.Pause) node.Continue();
        else if (kind == FaultKind.FullDisk) RestartAfter(node.Disk.Free, node);
        else if (kind == FaultKind.FailingDisk) RestartAfter(node.Disk.Repair, node);
        else if (kind != FaultKind.RollingRestart) Cut(kind, node, isLost: false);
    }

    public void CheckNodesRun() => Array.ForEach(_nodes, static node => node.CheckIsRunning());

    public void WaitUntilInSync() => Patience.WaitUntil(
        "all replicas are in sync", () => ReadPartitions().TrueForAll(static one => one.InSyncReplicas.Length == NodeCount));

    public void StopNodes() => Array.ForEach(_nodes, static node => node.ShutDown());

    /// <summary>Compares the bytes of all replicas. Where a replica begins a new segment is its own matter.</summary>
    public void CompareLogs()
    {
        for (int partition = 0; partition < PartitionCount; partition++)
        {
            string[] hashes = [.. _nodes.Select(node => Hash(Path.Combine(node.DataPath, $"{Topic}-{partition}")))];
            if (hashes.Distinct().Count() > 1)
                throw new ViolationException($"the replicas of partition {partition} differ: {string.Join(", ", hashes)}");
        }
    }

    public void Dispose()
    {
        foreach (ChaosNode node in _nodes)
        {
            node.Dispose();
            node.Disk.Unmount();
        }
        NodeNetwork.Delete(NodeCount);
    }

    /// <summary>A node ends by itself when a write to its only disk fails, but it may not have written yet.</summary>
    private static void RestartAfter(Action repair, ChaosNode node)
    {
        node.Kill();
        repair();
        node.Start();
    }

    private static IAdminClient Admin() => new AdminClientBuilder(new AdminClientConfig { BootstrapServers = Bootstrap })
        .SetLogHandler(static (_, _) => { }).Build();

    private static bool TryCreate(IAdminClient admin)
    {
        try
        {
            var topic = new TopicSpecification { Name = Topic, NumPartitions = PartitionCount, ReplicationFactor = NodeCount };
            admin.CreateTopicsAsync([topic]).Wait();
            return true;
        }
        catch (AggregateException failure) when (failure.InnerException is CreateTopicsException or KafkaException)
        {
            return failure.InnerException is CreateTopicsException one
                && one.Results[0].Error.Code == Confluent.Kafka.ErrorCode.TopicAlreadyExists;
        }
    }

    /// <summary>Asks for the partitions of the topic until a node knows all of them.</summary>
    private static List<PartitionMetadata> ReadPartitions()
    {
        using IAdminClient admin = Admin();
        List<PartitionMetadata> partitions = [];
        Patience.WaitUntil("a node responds", () =>
        {
            try
            {
                partitions = admin.GetMetadata(Topic, TimeSpan.FromSeconds(2)).Topics[0].Partitions;
            }
            catch (KafkaException)
            {
                return false;
            }
            return partitions.Count == PartitionCount;
        });
        return partitions;
    }

    private static string Hash(string folder)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long length = 0;
        foreach (string file in Directory.GetFiles(folder, "*.log").Order(StringComparer.Ordinal))
        {
            byte[] bytes = File.ReadAllBytes(file);
            hash.AppendData(bytes);
            length += bytes.Length;
        }
        return $"{length} bytes {Convert.ToHexString(hash.GetHashAndReset())[..8]}";
    }

    private void RestartAll()
    {
        foreach (ChaosNode node in _nodes)
        {
            WaitUntilInSync();
            node.ShutDown();
            node.Start();
        }
    }

    private void Cut(FaultKind kind, ChaosNode node, bool isLost)
    {
        foreach (ChaosNode other in _nodes.Where(other => other != node))
        {
            if (kind != FaultKind.LoseReceived) NodeNetwork.Lose(node.Id, other.Id, isLost);
            if (kind != FaultKind.LoseSent) NodeNetwork.Lose(other.Id, node.Id, isLost);
        }
        if (kind == FaultKind.Isolate) NodeNetwork.LoseClients(node.Id, isLost);
    }
}
