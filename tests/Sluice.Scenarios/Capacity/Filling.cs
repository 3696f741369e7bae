using Sluice.Protocol.Messages;

namespace Sluice.Scenarios.Capacity;

/// <summary>One kind of thing with which a node is filled, round by round. Only whole rounds count.</summary>
/// <param name="Name">The value of <c>--only</c>.</param>
/// <param name="Shape">What one of these things is.</param>
/// <param name="PerRound">How many a round adds.</param>
/// <param name="Most">The bound in count.</param>
/// <param name="Begin">Prepares a node, and returns what adds a round. That gets the number of the round's first thing.</param>
internal sealed record Filling(string Name, string Shape, int PerRound, int Most, Func<RawClient, Action<int>> Begin)
{
    public static readonly Filling[] All =
    [
        new("producers", $"each has written one batch to each of {Partitions} partitions", Producers, 30_000, BeginProducers),
        new("transactional-ids", "each has 36 characters, and has got its producer id", Ids, 3_000_000, BeginTransactionalIds),
        new("groups", "each has an id of 36 characters, a classic member and a committed offset", Ids, 1_000_000, BeginGroups),
        new("offsets", $"{Partitions} for each group without members", Committers * Partitions, 12_000_000, BeginOffsets),
        new("partitions", $"{TopicPartitions} for each topic, and each has a record", TopicPartitions, 100_000, BeginPartitions),
    ];

    private const string Topic = "capacity-of-the-node";
    private const int Partitions = 300;
    private const int TopicPartitions = 100;
    private const int Producers = 20;
    private const int Committers = 20;
    private const int Ids = 500;

    /// <summary>
    /// After each round the first producer sends its batches again. So does one that has never done so, because a node may forget those
    /// first that it has not heard from.
    /// </summary>
    private static Action<int> BeginProducers(RawClient client)
    {
        client.CreateTopic(Topic, Partitions);
        List<(InitProducerIdResponse Producer, long[] Offsets)> written = [];
        return first =>
        {
            InitProducerIdResponse[] producers = client.InitProducers(new string?[Producers]);
            written.AddRange(producers.Zip(client.Produce(producers.Select(CreateBatches))));
            foreach (int number in (int[])[0, first / Producers])
            {
                if (!client.Produce([CreateBatches(written[number].Producer)])[0].SequenceEqual(written[number].Offsets))
                    throw new NodeFullException(Ending.Forgets, $"a retry of producer {number + 1} was written again");
            }
        };

        static ProduceRequest CreateBatches(InitProducerIdResponse producer) =>
            TopicRequests.CreateProduce(Topic, Partitions, producer, sequence: 0);
    }

    private static Action<int> BeginTransactionalIds(RawClient client) => first => client.InitProducers(CreateIds(first, Ids));

    private static Action<int> BeginGroups(RawClient client)
    {
        client.CreateTopic(Topic, partitions: 1);
        return first => client.Commit(client.JoinGroups(CreateIds(first, Ids)), Topic, partitions: 1, offset: 1);
    }

    private static Action<int> BeginOffsets(RawClient client)
    {
        client.CreateTopic(Topic, Partitions);
        return first => client.Commit(
            CreateIds(first / Partitions, Committers).Select(static group => new Membership(group)), Topic, Partitions, offset: 1);
    }

    private static Action<int> BeginPartitions(RawClient client) => first => client.CreateTopic($"topic-{first:D14}", TopicPartitions);

    private static string[] CreateIds(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(static number => $"application-{number:D24}")];
}
