namespace Sluice.Inspection;

/// <summary>Judges the partitions, for <c>sluice cluster health</c>, <c>sluice doctor</c> and the console.</summary>
/// <param name="Count">How many partitions there are.</param>
/// <param name="Offline">Those without a leader.</param>
/// <param name="UnderReplicated">Those with a leader, and a replica that is not in sync. One that is being added doesn't count.</param>
public sealed record PartitionHealth(int Count, TopicPartition[] Offline, TopicPartition[] UnderReplicated)
{
    /// <param name="admin">The cluster.</param>
    /// <param name="patience">How long to wait for the list of moves, which only a controller has.</param>
    /// <param name="stop">Cancels the requests.</param>
    public static async Task<PartitionHealth> ReadAsync(IAdminClient admin, TimeSpan patience, CancellationToken stop)
    {
        var described = await admin.DescribeTopicsAsync(await admin.ListTopicsAsync(includeInternal: true, stop), stop);
        TopicDescription[] topics =
            [.. from one in described where one.Error?.Code != ErrorCode.UnknownTopicOrPartition select one.EnsureSuccess()];
        PartitionHealth health = Judge(topics, []);
        if (health.UnderReplicated is []) return health;
        try
        {
            return Judge(topics, await admin.ListPartitionReassignmentsAsync(cancellationToken: stop).WaitAsync(patience, stop));
        }
        catch (Exception e) when (e is TimeoutException or KafkaException)
        {
            // Without the moves, every replica that is not in sync counts.
            return health;
        }
    }

    public static PartitionHealth Judge(IEnumerable<TopicDescription> topics, IEnumerable<PartitionReassignment> moves)
    {
        var adding = moves.ToDictionary(static move => move.Partition, static move => move.Adding);
        (TopicPartition Name, PartitionDescription State)[] all =
            [.. topics.SelectMany(static topic => topic.Partitions, static (topic, one) => (new TopicPartition(topic.Name, one.Id), one))];
        return new PartitionHealth(
            all.Length,
            [.. from one in all where one.State.Leader is null select one.Name],
            [.. from one in all where one.State.Leader is not null && LacksReplica(one.Name, one.State) select one.Name]);

        bool LacksReplica(TopicPartition name, PartitionDescription state) =>
            state.Replicas.Except(state.InSync).Except(adding.GetValueOrDefault(name, [])).Any();
    }
}
