using Sluice.Inspection;
using Sluice.Metadata.Balancing;

namespace Sluice.WebConsole.Brokers;

/// <summary>
/// Shows the plan of <c>sluice cluster balance</c>, and begins its moves. The browser keeps the plan and sends it back in parts, so that
/// what moves is what the user has seen, and nothing acts in the name of a user who has left.
/// </summary>
internal static class BalanceApi
{
    private const int MaxAtOnce = 50;

    /// <summary>About what the responses of the brokers and the plan take for one partition.</summary>
    private const int BytesOfPartition = 1500;

    public static void Map(Routes routes)
    {
        routes.Get("balance", BrokersJson.Default.BalancePage, PlanAsync);
        routes.Change("POST", "balance/moves", MoveAsync);
        routes.Change("POST", "balance/leaders", static call => call.Admin.ElectLeadersAsync(cancellationToken: call.Cancellation));
    }

    private static async Task<BalancePage> PlanAsync(Call call)
    {
        long partitions = (await call.Watch.GetAsync(call.Cancellation)).Topics.Values.Sum(static one => one.Description.Partitions.Count);
        using IDisposable reserved = call.Reserve(partitions * BytesOfPartition);
        List<string> warnings = [];
        ClusterDescription cluster = await call.Admin.DescribeClusterAsync(cancellationToken: call.Cancellation);
        ClusterLoad load = await ClusterLoad.ReadAsync(
            call.Watch.Controllers, cluster.Brokers, new LogDirectoryReader(call.Admin, warnings.Add), call.Cancellation);
        ReplicaMove[] moves = BalancePlanner.Plan(load.Brokers, load.Partitions).Moves;
        return new BalancePage([.. load.Compare(moves).Select(ToRow)], [.. moves.Select(ToRow)], load.UnderWay.Length, warnings);
    }

    private static LoadRow ToRow(BrokerChange one) =>
        new(one.Broker.Id, one.Remark, one.Before, one.After, one.DiskPercentWith(one.Before), one.DiskPercentWith(one.After));

    private static MoveRow ToRow(ReplicaMove move) =>
        new(move.Partition.Topic, move.Partition.Partition, move.From.Replicas, move.To, move.Bytes);

    private static async Task MoveAsync(Call call)
    {
        MoveRow[] moves = await call.ReadAsync(BrokersJson.Default.MoveRowArray);
        if (moves.Length is 0 or > MaxAtOnce || moves.Any(static move => move is null || move.To.Length != move.From.Length))
            throw new ProblemException(400, $"Send 1 to {MaxAtOnce} moves, each with as many replicas as its partition has.");
        var current = await ClusterLoad.ReadReplicasAsync(call.Admin, moves.Select(static one => one.Topic).Distinct(), call.Cancellation);
        Dictionary<TopicPartition, IReadOnlyList<int>?> targets = [];
        foreach (MoveRow move in moves)
        {
            var partition = new TopicPartition(move.Topic, move.Partition);
            if (!current.TryGetValue(partition, out int[]? replicas) || !replicas.SequenceEqual(move.From))
                throw new ProblemException(409, $"{partition} has changed since the plan was made. Look at the new plan, and start that.");
            targets[partition] = move.To;
        }
        call.Audit(string.Join("; ", targets.Select(static target => $"{target.Key} to {string.Join(',', target.Value!)}")));
        foreach (var result in await call.Admin.AlterPartitionReassignmentsAsync(targets, cancellationToken: call.Cancellation))
            result.EnsureSuccess();
    }
}
