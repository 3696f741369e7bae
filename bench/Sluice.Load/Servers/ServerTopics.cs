using System.Diagnostics;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>Creates, fills and deletes topics of a server, with many partitions in each request.</summary>
internal sealed class ServerTopics(Server server)
{
    private const int PartitionsPerRequest = 500;
    private const int BatchBytes = 1024;
    private const double ReadySeconds = 120;
    private const double GoneSeconds = 30;

    /// <summary>Creates topics and writes a batch to each partition, which shows that its leader and its followers are ready.</summary>
    public void Create(string[] topics, int partitions)
    {
        using var admin = new AdminConnection(server.Endpoint);
        foreach (string[] some in topics.Chunk(Math.Max(1, PartitionsPerRequest / Math.Max(1, partitions))))
        {
            admin.CreateTopics(some, partitions, server.Nodes.Count);
            Append(some, partitions);
        }
    }

    /// <summary>Writes a batch with one record to each partition.</summary>
    public void Append(string[] topics, int partitions)
    {
        byte[] batch = Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        AskLeaders("producing to", topics, partitions, (leader, asked) =>
        {
            var request = new ProduceRequest { Acks = Requests.AllAcks, TimeoutMs = 50_000, TopicData = [] };
            foreach (IGrouping<string, int> topic in asked)
            {
                request.TopicData.Add(new() { Name = topic.Key, PartitionData = [] });
                foreach (int partition in topic) request.TopicData[^1].PartitionData.Add(new() { Index = partition, Records = batch });
            }
            return leader.Ask<ProduceResponse>(ApiKey.Produce, Requests.ProduceVersion, request).Responses.SelectMany(
                topic => topic.PartitionResponses, (topic, result) => (new TopicPartition(topic.Name, result.Index), result.ErrorCode));
        });
    }

    /// <summary>Waits until all partitions are served, and returns the sum of their end offsets.</summary>
    public long CountRecords(string[] topics, int partitions)
    {
        long records = 0;
        AskLeaders("asking for the end of", topics, partitions, (leader, asked) =>
        {
            var request = new ListOffsetsRequest { ReplicaId = -1, Topics = [] };
            foreach (IGrouping<string, int> topic in asked)
            {
                request.Topics.Add(new() { Name = topic.Key, Partitions = [] });
                foreach (int partition in topic) request.Topics[^1].Partitions.Add(new() { PartitionIndex = partition, Timestamp = -1 });
            }
            var ends = leader.Ask<ListOffsetsResponse>(ApiKey.ListOffsets, 6, request).Topics;
            records += ends.Sum(topic => topic.Partitions.Where(end => end.ErrorCode == 0).Sum(end => end.Offset));
            return ends.SelectMany(
                topic => topic.Partitions, (topic, end) => (new TopicPartition(topic.Name, end.PartitionIndex), end.ErrorCode));
        });
        return records;
    }

    /// <summary>Deletes topics and waits until their files are gone, so that the system doesn't write them to the disk.</summary>
    public void Delete(string[] topics)
    {
        using var admin = new AdminConnection(server.Endpoint);
        foreach (string[] some in topics.Chunk(PartitionsPerRequest)) admin.DeleteTopics(some);
        AwaitGone(topics);
    }

    /// <summary>Returns false if the topics still have files after half a minute.</summary>
    public bool AwaitGone(string[] topics)
    {
        HashSet<string> names = [.. topics];
        return names.Count == 0 || Until.Holds(() => !server.Nodes.Any(HasFiles), TimeSpan.FromSeconds(GoneSeconds), pauseMs: 20);

        bool HasFiles(Node node) => node.DataDirectory is { } data && Directory.EnumerateDirectories(data).Any(IsOfTopics);

        // A folder is named TOPIC-PARTITION, with a dot and more behind that while it waits for its deletion.
        bool IsOfTopics(string folder)
        {
            string log = Path.GetFileNameWithoutExtension(folder);
            return names.Contains(log[..Math.Max(0, log.LastIndexOf('-'))]);
        }
    }

    // Partitions that are not ready are asked again.
    private void AskLeaders(
        string what, string[] topics, int partitions,
        Func<AdminConnection, ILookup<string, int>, IEnumerable<(TopicPartition Partition, short Error)>> ask)
    {
        var all = topics.SelectMany(_ => Enumerable.Range(0, partitions), (topic, i) => new TopicPartition(topic, i));
        foreach (IGrouping<Endpoint, TopicPartition> led in all.GroupBy(partition => server.LeaderOf(partition.Partition)))
        {
            using var leader = new AdminConnection(led.Key);
            foreach (TopicPartition[] some in led.Chunk(PartitionsPerRequest))
            {
                HashSet<TopicPartition> open = [.. some];
                for (long start = Stopwatch.GetTimestamp(); open.Count > 0; Thread.Sleep(open.Count == 0 ? 0 : 10 + (open.Count / 10)))
                {
                    if (Stopwatch.GetElapsedTime(start).TotalSeconds > ReadySeconds) throw new TimeoutException($"{what} {open.First()}");
                    foreach ((TopicPartition partition, short error) in ask(leader, open.ToLookup(x => x.Topic, x => x.Partition)))
                    {
                        if (error == 0) open.Remove(partition);
                        else if (!Responses.IsNotReady((ErrorCode)error))
                            throw new InvalidOperationException($"{what} {partition}: {(ErrorCode)error}");
                    }
                }
            }
        }
    }
}
