using Sluice.Base.Lanes;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Stepped.Pretended;

/// <summary>Creates topics whose partitions have a pretended replica in each zone. The log lane sends the requests.</summary>
internal sealed class PretendedTopics(PretendedBrokers fleet) : LaneTimer
{
    private const int PartitionsPerRequest = 2_000;
    private const int RetryMs = 200;

    private readonly ControllerLine _line = new(fleet, fleet.LogLane);
    private readonly Queue<Planned[]> _waiting = new();

    /// <summary>How many topics were asked for.</summary>
    public int Count { get; private set; }

    public int PartitionCount { get; private set; }

    public bool AreCreated => Count == 0 || fleet.Image.Topics.Find(NameOf(Count - 1)) is not null;

    public static string NameOf(int number) => $"topic-{number:D5}";

    /// <summary>Begins to create further topics of this size, until all have so many partitions.</summary>
    public void GrowTo(int partitions, int partitionsPerTopic)
    {
        List<Planned> topics = [];
        for (; PartitionCount < partitions; PartitionCount += partitionsPerTopic)
            topics.Add(new Planned(NameOf(Count++), PartitionCount, partitionsPerTopic));
        fleet.LogLane.Post(lane =>
        {
            bool isIdle = _waiting.Count == 0;
            foreach (Planned[] some in topics.Chunk(Math.Max(1, PartitionsPerRequest / partitionsPerTopic))) _waiting.Enqueue(some);
            if (isIdle) Fire(lane);
        });
    }

    public override void Fire(Lane lane)
    {
        if (!_waiting.TryPeek(out Planned[]? topics)) return;
        List<PretendedBroker>[] zones = [.. Enumerable.Range(0, PretendedBrokers.Zones).Select(fleet.InZone)];
        var request = new CreateTopicsRequest { Topics = [.. topics.Select(topic => Place(topic, zones))] };
        _line.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, request, response =>
        {
            bool isDone = response is not null && response.Topics.TrueForAll(Exists);
            if (isDone) _waiting.Dequeue();
            if (_waiting.Count > 0) lane.Arm(this, lane.Now.PlusMs(isDone ? 0 : RetryMs));
        });
    }

    private static bool Exists(CreateTopicsResponseTopic topic) => (ErrorCode)topic.ErrorCode switch
    {
        ErrorCode.None or ErrorCode.TopicAlreadyExists => true,
        ErrorCode.NotController or ErrorCode.RequestTimedOut => false,
        var error => throw new InvalidOperationException($"{topic.Name} was refused with {error}: {topic.ErrorMessage}"),
    };

    /// <summary>The brokers lead in turn, and get other followers in each round.</summary>
    private static CreateTopicsRequestTopic Place(Planned planned, List<PretendedBroker>[] zones)
    {
        var topic = new CreateTopicsRequestTopic { Name = planned.Name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int index = 0; index < planned.Partitions; index++)
        {
            (int turn, int firstZone) = Math.DivRem(planned.PartitionsBefore + index, zones.Length);
            topic.Assignments.Add(new() { PartitionIndex = index });
            for (int replica = 0; replica < zones.Length; replica++)
            {
                List<PretendedBroker> zone = zones[(firstZone + replica) % zones.Length];
                int round = turn / zone.Count;
                topic.Assignments[^1].BrokerIds.Add(zone[(turn + (replica * round)) % zone.Count].Id);
            }
        }

        return topic;
    }

    private sealed record Planned(string Name, int PartitionsBefore, int Partitions);
}
