using System.Globalization;
using Sluice.WebConsole.Watching;

namespace Sluice.WebConsole.Groups;

/// <summary>Resets offsets in two steps. The second commits the offsets that the first has shown, whatever was written since.</summary>
internal static class OffsetReset
{
    private const int MostAudited = 10;

    /// <summary>
    /// <c>to</c> is start or end, or time, offset or shift with a <c>value</c>. <c>topics</c> is a list such as <c>orders,payments:3</c>,
    /// by default all in which the group has offsets.
    /// </summary>
    public static async Task<ResetPlan> PlanAsync(Call call)
    {
        string name = call.Required("name");
        string to = call.Required("to");
        long value = ReadValue(call, to);
        GroupDescription group = await call.Admin.DescribeGroupAsync(name, call.Cancellation);
        Dictionary<TopicPartition, long?> committed = await ReadCommittedAsync(call, group);
        string[] chosen = call.Query("topics") is [_, ..] list ? list.Split(',') : [.. committed.Keys.Select(static one => one.Topic)];
        Reading reading = call.BeginReading();
        TopicReader topics = await reading.ReadTopicsAsync(chosen.Select(static one => one.Split(':')[0]));
        if (topics.Topics.Count == 0 && reading.ListNotes() is [_, ..]) throw reading.CreateProblem();
        TopicPartition[] partitions = [.. chosen.Distinct().SelectMany(one => Select(one, topics)).Distinct().Order()];
        Dictionary<TopicPartition, Offset> timed = to == "time" ? await FindOffsetsAsync(call, partitions, value) : [];
        return new ResetPlan([.. partitions.Select(Plan).OfType<ResetPlan.Move>()], FindObstacle(group));

        ResetPlan.Move? Plan(TopicPartition partition)
        {
            if (topics.GetContents(partition) is not { Start: { } start, End: { } end })
                throw new ProblemException(503, $"The offsets of {partition} cannot be read now. Try again, or leave it out.");
            long? from = committed.GetValueOrDefault(partition);
            Int128? wanted = to switch
            {
                "start" => start,
                "offset" => value,
                "shift" => (Int128?)from + value,
                "time" when !timed[partition].IsSpecial => timed[partition].Value,
                _ => end,
            };
            return wanted is null ? null : new(partition.Topic, partition.Partition, from, (long)Int128.Clamp(wanted.Value, start, end));
        }
    }

    public static async Task ApplyAsync(Call call)
    {
        string name = call.Required("name");
        ResetPlan.Move[] moves = (await call.ReadAsync(GroupsJson.Default.ResetPlan)).Moves;
        if (moves is not [_, ..] || !moves.All(static move => move is { Topic.Length: > 0, Partition: >= 0, To: >= 0 })
            || moves.DistinctBy(GetPartition).Count() < moves.Length)
            throw new ProblemException(400, "A reset needs the moves of its preview, with each partition once.");
        IEnumerable<string> audited = moves.Take(MostAudited).Select(static move => $"{GetPartition(move)} from {move.From} to {move.To}");
        call.Audit($"reset {moves.Length} offsets of the group {name}: {string.Join(", ", audited)}");
        GroupDescription group = await call.Admin.DescribeGroupAsync(name, call.Cancellation);
        if (FindObstacle(group) is { } obstacle) throw new ProblemException(409, obstacle);
        Dictionary<TopicPartition, long?> committed = await ReadCommittedAsync(call, group);
        if (moves.Any(move => move.From != committed.GetValueOrDefault(GetPartition(move))))
            throw new ProblemException(409, "The group has moved since the preview, so nothing was changed. Make a new preview.");

        // A share group that stays at its start offset still forgets which of the later records are done.
        bool isShared = group.Kind == GroupKind.Share;
        IEnumerable<TopicPartitionOffset> offsets =
            from move in moves where isShared || move.From != move.To select new TopicPartitionOffset(move.Topic, move.Partition, move.To);
        IReadOnlyList<AdminResult<TopicPartition>> results = isShared
            ? await call.Admin.AlterShareGroupOffsetsAsync(name, offsets, call.Cancellation)
            : await call.Admin.AlterGroupOffsetsAsync(name, offsets, call.Cancellation);
        await FinishAsync(call, results);
    }

    /// <summary>Lets the lists show the new offsets, and throws if some were not set.</summary>
    public static async Task FinishAsync(Call call, IReadOnlyList<AdminResult<TopicPartition>> results)
    {
        await call.Watch.ShowAsync(static _ => true, call.Cancellation);
        if (results.Select(static one => one.Error).OfType<Error>().ToArray() is not [var first, ..] errors) return;
        throw new ProblemException(
            first.IsAuthorizationFailure ? 403 : 409,
            $"{results.Count - errors.Length} of {results.Count} offsets were set. {first.Reason}");
    }

    private static long ReadValue(Call call, string to)
    {
        if (to is "start" or "end") return 0;
        (long least, long most) = to switch
        {
            "time" => (0L, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()),
            "offset" => (0, long.MaxValue),
            "shift" => (long.MinValue, long.MaxValue),
            _ => throw new ProblemException(400, "A reset goes to start, end, time, offset or shift."),
        };
        return long.TryParse(call.Required("value"), CultureInfo.InvariantCulture, out long value) && value >= least && value <= most
            ? value
            : throw new ProblemException(400, $"The {to} must be a whole number from {least} to {most}.");
    }

    private static IEnumerable<TopicPartition> Select(string choice, TopicReader topics)
    {
        string[] parts = choice.Split(':', 2);
        int count = topics.Topics.GetValueOrDefault(parts[0])?.Contents.Length
            ?? throw new ProblemException(404, $"There is no topic \"{parts[0]}\" that you may see.");
        if (parts.Length == 1) return Enumerable.Range(0, count).Select(id => new TopicPartition(choice, id));
        return int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number < count
            ? [new TopicPartition(parts[0], number)]
            : throw new ProblemException(400, $"The topic \"{parts[0]}\" has the partitions 0 to {count - 1}, and not \"{parts[1]}\".");
    }

    private static async Task<Dictionary<TopicPartition, Offset>> FindOffsetsAsync(Call call, TopicPartition[] partitions, long time)
    {
        var at = OffsetSpec.At(DateTimeOffset.FromUnixTimeMilliseconds(time));
        return (await call.Admin.ListOffsetsAsync(partitions, at, cancellationToken: call.Cancellation))
            .ToDictionary(static one => one.Item, static one => one.EnsureSuccess().Offset);
    }

    private static async Task<Dictionary<TopicPartition, long?>> ReadCommittedAsync(Call call, GroupDescription group) =>
        group.Kind == GroupKind.Share
            ? (await call.Admin.ListShareGroupOffsetsAsync(group.Id, call.Cancellation))
                .ToDictionary(static one => one.Partition, static one => one.Start.IsSpecial ? null : (long?)one.Start.Value)
            : (await call.Admin.ListGroupOffsetsAsync(group.Id, null, call.Cancellation))
                .ToDictionary(static one => one.TopicPartition, static one => (long?)one.Offset.Value);

    private static TopicPartition GetPartition(ResetPlan.Move move) => new(move.Topic, move.Partition);

    public static string? FindObstacle(GroupDescription group) =>
        group.Members.Count == 0 ? null : $"The group \"{group.Id}\" has members. Stop its consumers before you reset its offsets.";
}
