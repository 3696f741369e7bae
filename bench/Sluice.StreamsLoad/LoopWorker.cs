using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Sluice;
using Record = Sluice.ProducerRecord<byte[], byte[]>;

namespace StreamsLoad;

/// <summary>
/// The workloads with dictionaries on the plain client. It writes the same outputs and changelogs in the same transactions as
/// Sluice.Streams, but has no restore, undo, queries or order between inputs.
/// </summary>
internal sealed class LoopWorker(Job job)
{
    private readonly string _output = job.Output;
    private readonly string[] _changelogs = [$"{job.Application}-0-changelog", $"{job.Application}-1-changelog"];
    private readonly Dictionary<(string Key, long Start), (long Count, bool IsChanged)> _counts = [];
    private readonly List<(string Key, long Start, int Partition)> _changed = [];
    private readonly Dictionary<string, Queue<(long Time, string Value)>[]> _sides = [];
    private readonly List<Record> _results = [];

    public async Task RunAsync()
    {
        await using var client = new KafkaClient(job.Bootstrap);
        foreach (string changelog in _changelogs) await client.Admin.CreateTopicAsync(changelog, Input.Partitions);
        await using var producer = client.CreateProducer<byte[], byte[]>(new() { TransactionalId = job.Application });
        await using var consumer = client.CreateConsumer<string, string>(new()
        {
            GroupId = job.Application,
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        consumer.Subscribe(Job.InputsOf(job.Workload));
        var records = new ConsumeResult<string, string>[500];
        for (Task end = Job.WaitForEndAsync(); !end.IsCompleted;)
        {
            await using ITransaction<byte[], byte[]> transaction = await producer.BeginTransactionAsync();
            Dictionary<TopicPartition, TopicPartitionOffset> next = [];
            for (var open = Stopwatch.StartNew(); open.ElapsedMilliseconds < Job.CommitMs;)
            {
                int count = await consumer.ConsumeManyAsync(records, TimeSpan.FromMilliseconds(20));
                if (count == 0) continue;
                if (job.Workload == "count") Count(records.AsSpan(0, count));
                else Join(records.AsSpan(0, count));
                await SendAsync(transaction);
                next[records[0].TopicPartition] = new(records[0].Topic, records[0].Partition, records[count - 1].Offset.Value + 1);
            }
            LogCounts();
            await SendAsync(transaction);
            if (next.Count > 0) await transaction.SendOffsetsAsync(next.Values, consumer.Group);
            await transaction.CommitAsync();
        }
    }

    /// <summary>Returns a text, a big-endian number, and some zeros.</summary>
    private static byte[] Encode(string text, long number, int zeros = 0)
    {
        byte[] bytes = new byte[Encoding.UTF8.GetByteCount(text) + sizeof(long) + zeros];
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(Encoding.UTF8.GetBytes(text, bytes)), number);
        return bytes;
    }

    private void Count(ReadOnlySpan<ConsumeResult<string, string>> records)
    {
        foreach (ref readonly ConsumeResult<string, string> record in records)
        {
            long start = record.Timestamp.UnixMilliseconds / Job.WindowMs * Job.WindowMs;
            ref var window = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, (record.Key!, start), out bool exists);
            if (!window.IsChanged) _changed.Add((record.Key!, start, record.Partition));
            window = (window.Count + 1, true);
            Add(_output, Encode(record.Key!, start), Encode("", window.Count), record);
            if (!exists) _counts.Remove((record.Key!, start - (10 * Job.WindowMs)));
        }
    }

    private void LogCounts()
    {
        foreach ((string key, long start, int partition) in _changed)
        {
            ref var window = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, (key, start), out _);
            window.IsChanged = false;
            _results.Add(new(_changelogs[0], Encode(key, start, zeros: 4), Encode("", window.Count)) { Partition = partition });
        }
        _changed.Clear();
    }

    private void Join(ReadOnlySpan<ConsumeResult<string, string>> records)
    {
        int side = records[0].Topic == "left" ? 0 : 1;
        foreach (ref readonly ConsumeResult<string, string> record in records)
        {
            (string key, string value, long time) = (record.Key!, record.Value!, record.Timestamp.UnixMilliseconds);
            var sides = CollectionsMarshal.GetValueRefOrAddDefault(_sides, key, out _) ??= [[], []];
            sides[side].Enqueue((time, value));
            Add(_changelogs[side], Encode(key, time, zeros: 4), Encoding.UTF8.GetBytes(value), record);

            Queue<(long Time, string Value)> others = sides[1 - side];
            while (others.TryPeek(out var oldest) && oldest.Time < time - (2 * Job.JoinMs) - Job.GraceMs) others.Dequeue();
            foreach ((long otherTime, string other) in others)
            {
                if (Math.Abs(otherTime - time) > Job.JoinMs) continue;
                Add(_output, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(side == 0 ? value + other : other + value), record);
            }
        }
    }

    private void Add(string topic, byte[] key, byte[] value, in ConsumeResult<string, string> cause) =>
        _results.Add(new(topic, key, value) { Partition = cause.Partition, Timestamp = cause.Timestamp.Utc });

    private async ValueTask SendAsync(ITransaction<byte[], byte[]> transaction)
    {
        foreach (Record record in _results) await transaction.EnqueueAsync(record);
        _results.Clear();
    }
}
