using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Groups;

/// <summary>Finds the new offsets of a group, as <c>--to-earliest</c>, <c>--shift-by</c> or one of the other flags says.</summary>
/// <param name="queries">Asks the cluster.</param>
/// <param name="request">Names the scenario.</param>
/// <param name="output">Receives the warnings.</param>
/// <param name="number">The value of <c>--to-offset</c> or <c>--shift-by</c>.</param>
internal sealed class ResetScenario(GroupQueries queries, ConsumerGroupsArguments request, Output output, long number)
{
    /// <summary>The file is read once for all groups, because it may be a pipe.</summary>
    private GroupOffset[]? _file;

    /// <summary>Returns the offsets in the order in which Kafka's tool prints them.</summary>
    public async Task<TopicPartitionOffset[]> PlanAsync(
        string group, TopicPartition[] partitions, IReadOnlyDictionary<TopicPartition, long> committed)
    {
        string? name = Array.Find(ConsumerGroupsArguments.Scenarios, request.Has);
        Dictionary<TopicPartition, long> offsets = await (name switch
        {
            "to-earliest" => queries.FindOffsetsAsync(partitions, OffsetSpec.Earliest),
            "to-latest" => queries.FindOffsetsAsync(partitions, OffsetSpec.Latest),
            "to-current" => KeepAsync(partitions, committed),
            "to-offset" => LimitAsync(partitions.ToDictionary(static partition => partition, _ => number)),
            "shift-by" => LimitAsync(partitions.ToDictionary(static partition => partition, partition => Shift(partition, committed))),
            "to-datetime" => FindSinceAsync(partitions, ResetTimes.ParseTime(request.FirstValue(name))),
            "by-duration" => FindSinceAsync(partitions, ResetTimes.Subtract(TimeProvider.System.GetUtcNow(), request.Value(name)!)),
            "from-file" => LimitAsync(ReadFile(group)),
            _ => throw new ToolUsageException("Option '[reset-offsets]' requires one of the following scenarios: "
                + JavaText.FormatList(ConsumerGroupsArguments.Scenarios.Select(static scenario => $"[{scenario}]"))),
        });
        TopicPartition[] order = offsets.Keys.InHashOrder(JavaOrder.HashOf);

        // Kafka's tool copies the ends of the partitions into the table of the committed ones. If that is empty, it gets another size.
        if (name == "to-current" && !partitions.Any(committed.ContainsKey))
            order = order.InHashOrder(JavaOrder.HashOf, JavaOrder.CapacityOfCopy(order.Length));
        return [.. order.Select(partition => new TopicPartitionOffset(partition.Topic, partition.Partition, offsets[partition]))];
    }

    private long Shift(TopicPartition partition, IReadOnlyDictionary<TopicPartition, long> committed) =>
        committed.TryGetValue(partition, out long offset)
            ? long.CreateSaturating((Int128)offset + number)
            : throw new ToolUsageException($"Cannot shift offset for partition {partition} since there is no current committed offset");

    private async Task<Dictionary<TopicPartition, long>> KeepAsync(
        TopicPartition[] partitions, IReadOnlyDictionary<TopicPartition, long> committed)
    {
        Dictionary<TopicPartition, long> ends = await queries.FindOffsetsAsync(partitions.Except(committed.Keys), OffsetSpec.Latest);
        return partitions.Where(committed.ContainsKey).Select(one => KeyValuePair.Create(one, committed[one])).Concat(ends).ToDictionary();
    }

    private async Task<Dictionary<TopicPartition, long>> FindSinceAsync(TopicPartition[] partitions, DateTimeOffset time)
    {
        Dictionary<TopicPartition, long> offsets = await queries.FindOffsetsAsync(partitions, OffsetSpec.At(time));
        TopicPartition[] empty = partitions.Where(partition => offsets[partition] < 0).InHashOrder(JavaOrder.HashOf);
        foreach (TopicPartition one in empty)
            output.Out.Write($"\nWarn: Partition {one.Partition} from topic {one.Topic} is empty. Falling back to latest known offset.\n");
        foreach ((TopicPartition partition, long end) in await queries.FindOffsetsAsync(empty, OffsetSpec.Latest)) offsets[partition] = end;
        return offsets;
    }

    private Dictionary<TopicPartition, long> ReadFile(string group)
    {
        _file ??= ResetCsv.Read(request.FirstValue("from-file"), request.Groups is [string only] ? only : null);
        if (Array.Exists(_file, static line => line.Offset < 0)) throw new ToolUsageException("Invalid negative offset");
        Dictionary<TopicPartition, long> offsets = [];
        foreach (GroupOffset line in _file.Where(line => line.Group == group)) offsets[line.Partition] = line.Offset;
        if (offsets.Count == 0) ConsumerGroupsTool.WriteError(output, $"No reset plan for group {group} found");
        return offsets;
    }

    /// <summary>Replaces each offset that its partition doesn't have by the nearest one that it has.</summary>
    private async Task<Dictionary<TopicPartition, long>> LimitAsync(Dictionary<TopicPartition, long> wanted)
    {
        Dictionary<TopicPartition, long> starts = await queries.FindOffsetsAsync(wanted.Keys, OffsetSpec.Earliest);
        Dictionary<TopicPartition, long> ends = await queries.FindOffsetsAsync(wanted.Keys, OffsetSpec.Latest);
        Dictionary<TopicPartition, long> limited = [];
        foreach ((TopicPartition partition, long offset) in wanted)
        {
            long nearest = limited[partition] = Math.Min(Math.Max(offset, starts[partition]), ends[partition]);
            if (nearest != offset) output.Warn($"{partition} has no offset {offset}. The nearest one is {nearest}.");
        }
        return limited;
    }
}
