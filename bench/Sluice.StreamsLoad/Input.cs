using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Sluice;

namespace StreamsLoad;

/// <summary>
/// The records of the workloads, and the results that they must give. A record follows from its partition and offset, and each offset is a
/// millisecond. A key comes every 2.5 s on each side of the join, so each record has exactly one partner.
/// </summary>
internal sealed class Input(KafkaClient client)
{
    public const int Partitions = 4;

    private const int KeysPerPartition = 2500;
    private const int KeyBytes = 14;
    private const int RightDelayMs = 100;

    private readonly long _startMs = DateTimeOffset.UtcNow.AddHours(-6).ToUnixTimeMilliseconds() / Job.WindowMs * Job.WindowMs;
    private readonly List<string>[] _keys = [.. Enumerable.Range(0, Partitions).Select(_ => new List<string>())];

    /// <summary>Lets the partitioner sort keys into the partitions.</summary>
    public async Task ChooseKeysAsync()
    {
        await client.Admin.CreateTopicAsync("keys", Partitions);
        await using var producer = client.CreateProducer<string, string>();
        string[] keys = [.. Enumerable.Range(0, 2 * Partitions * KeysPerPartition).Select(number => $"customer-{number:D5}")];
        DeliveryResult[] results = await producer.ProduceAllAsync(keys.Select(key => new ProducerRecord<string, string>("keys", key, "")));
        foreach ((string key, DeliveryResult result) in keys.Zip(results)) _keys[result.Partition].Add(key);
    }

    /// <summary>Returns how many records it has written.</summary>
    public async Task<long> WriteAsync(string workload, int records)
    {
        string[] topics = Job.InputsOf(workload);
        int offsets = records / topics.Length / Partitions;
        await using var producer = client.CreateProducer<string, string>();
        foreach (string topic in topics)
        {
            await client.Admin.CreateTopicAsync(topic, Partitions);
            for (int offset = 0; offset < offsets; offset++)
            {
                var time = DateTimeOffset.FromUnixTimeMilliseconds(_startMs + offset + (topic == "right" ? RightDelayMs : 0));
                string value = $"{topic[0]}{offset:D15}";
                int key = workload == "count" ? CountKey(offset) : JoinKey(offset);
                foreach (List<string> keys in _keys) await producer.EnqueueAsync(new(topic, keys[key], value) { Timestamp = time });
            }
        }
        await producer.FlushAsync();
        return (long)offsets * topics.Length * Partitions;
    }

    /// <summary>Returns the number of results, and of windows whose last count is not that of the committed input.</summary>
    public async Task<(long Results, long Wrong)> CheckCountsAsync(Job job, Dictionary<TopicPartition, long> committed, bool isBigEndian)
    {
        Dictionary<(string Key, long Start), long> counts = [];
        long results = await client.ReadAllAsync<byte[], byte[]>(job.Output, (key, value) =>
        {
            // Streamiz has more bytes after the window's start.
            (string, long) window = (Encoding.UTF8.GetString(key, 0, KeyBytes), BinaryPrimitives.ReadInt64BigEndian(key.AsSpan(KeyBytes)));
            counts[window] = isBigEndian ? BinaryPrimitives.ReadInt64BigEndian(value) : BinaryPrimitives.ReadInt64LittleEndian(value);
        });
        foreach ((TopicPartition partition, long end) in committed)
        {
            for (int offset = 0; offset < end; offset++)
            {
                long start = _startMs + offset - (offset % Job.WindowMs);
                CollectionsMarshal.GetValueRefOrAddDefault(counts, (_keys[partition.Partition][CountKey(offset)], start), out _)--;
            }
        }
        return (results, counts.Values.Count(difference => difference != 0));
    }

    /// <summary>Returns the number of results, and of pairs that are missing, repeated or made up.</summary>
    public async Task<(long Results, long Wrong)> CheckPairsAsync(Job job, Dictionary<TopicPartition, long> committed)
    {
        int[][] seen = [.. Enumerable.Range(0, Partitions).Select(number =>
            new int[Job.InputsOf(job.Workload).Min(topic => committed.GetValueOrDefault(new TopicPartition(topic, number)))])];
        long madeUp = 0;
        long results = await client.ReadAllAsync<string, string>(job.Output, (key, value) =>
        {
            int offset = int.Parse(value.AsSpan(1, 15), CultureInfo.InvariantCulture);
            int partition = Array.FindIndex(_keys, keys => keys[JoinKey(offset)] == key);
            if (partition >= 0 && offset < seen[partition].Length && value == $"l{offset:D15}r{offset:D15}") seen[partition][offset]++;
            else madeUp++;
        });
        return (results, madeUp + seen.Sum(counts => counts.Count(count => count != 1)));
    }

    private static int CountKey(int offset) => (int)((((ulong)offset * 0x9E3779B97F4A7C15) >> 32) % KeysPerPartition);

    private static int JoinKey(int offset) => (int)(offset * 7919L % KeysPerPartition);
}
