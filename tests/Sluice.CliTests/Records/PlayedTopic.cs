using System.Text;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Answers the reads of the topic t at once, with one batch each, and notes them. Each partition has its own leader.</summary>
/// <param name="ends">The number of records in each partition.</param>
internal sealed class PlayedTopic(params int[] ends)
{
    public string Policy { get; init; } = "compact";

    public int Start { get; init; }

    public int BatchRecords { get; init; } = 50;

    /// <summary>The size of the values in partition 0. The others have one byte.</summary>
    public int FirstValueBytes { get; init; } = 1;

    public int? Leaderless { get; init; }

    public bool IsDamaged { get; init; }

    /// <summary>Returns the key at a partition and an offset. A key that ends with ! stands for its tombstone.</summary>
    public Func<int, long, string?> KeyAt { get; init; } = static (partition, offset) => $"{partition}-{offset}";

    public Func<CancellationToken, Task> BeforeFetch { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Each fetch as PARTITION:OFFSET.</summary>
    public List<string> Fetches { get; } = [];

    public TopicDescription Description =>
        new("t", default, false, [.. ends.Select((_, id) => new PartitionDescription(id, id == Leaderless ? null : 100 + id, [], []))]);

    public IAdminClient Admin => Stub.Of<IAdminClient>((call, arguments) =>
    {
        Assert.True(arguments[^1] is CancellationToken { CanBeCanceled: true }, $"Nothing could end the call {call}.");
        return call switch
        {
            nameof(IAdminClient.ListOffsetsAsync) => Stub.List(
                from one in (IEnumerable<TopicPartition>)arguments[0]!
                let offset = OffsetSpec.Earliest.Equals(arguments[1]) ? Math.Min(Start, ends[one.Partition]) : ends[one.Partition]
                select new AdminResult<TopicPartition, PartitionOffset>(one, new(offset, null, -1))),
            nameof(IAdminClient.ReadBatchesAsync) =>
                FetchAsync((int)arguments[0]!, (TopicPartitionOffset)arguments[1]!, (CancellationToken)arguments[3]!),
            _ => Stub.List(new AdminResult<ConfigTarget, IReadOnlyDictionary<string, ConfigValue>>(
                ConfigTarget.Topic("t"), new Dictionary<string, ConfigValue> { ["cleanup.policy"] = new(Policy, default) })),
        };
    });

    private async Task<StoredBatches> FetchAsync(int leader, TopicPartitionOffset position, CancellationToken stop)
    {
        (int partition, long offset) = (position.Partition, position.Offset.Value);
        Assert.Equal(100 + partition, leader);
        Fetches.Add($"{partition}:{offset}");
        await BeforeFetch(stop);
        offset -= offset % BatchRecords;
        using var batch = new RecordBatchBuilder(new RecordBatchSettings { BaseOffset = offset });
        byte[] value = new byte[partition == 0 ? FirstValueBytes : 1];
        for (long end = Math.Min(offset + BatchRecords, ends[partition]); offset < end; offset++)
        {
            string? key = KeyAt(partition, offset);
            batch.Append(5, key is null ? null : Encoding.UTF8.GetBytes(key.TrimEnd('!')), key is [.., '!'] ? null : value);
        }
        return new StoredBatches(Stream.Null) { Batches = [IsDamaged ? new byte[100] : batch.Build()], NextOffset = offset };
    }
}
