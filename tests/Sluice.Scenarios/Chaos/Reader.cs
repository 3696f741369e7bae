namespace Sluice.Scenarios.Chaos;

using Confluent.Kafka;

/// <summary>Reads all partitions from the beginning.</summary>
internal sealed class Reader : IDisposable
{
    private readonly List<WrittenRecord>[] _partitions =
        [.. Enumerable.Range(0, ChaosCluster.PartitionCount).Select(static _ => new List<WrittenRecord>())];

    private readonly IConsumer<Ignore, string> _consumer;
    private readonly Thread _thread;
    private volatile string? _failure;
    private volatile bool _isEnding;

    public Reader(string name, ClientLog log)
    {
        var settings = new ConsumerConfig
        {
            BootstrapServers = ChaosCluster.Bootstrap,
            ClientId = name,
            GroupId = name,
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Error, // an offset that was read once must stay readable
        };
        _consumer = new ConsumerBuilder<Ignore, string>(settings).SetLogHandler((_, line) => log.Add(line)).Build();
        _consumer.Assign(_partitions.Select(static (_, i) => new TopicPartitionOffset(ChaosCluster.Topic, i, 0)));
        _thread = new Thread(Run) { IsBackground = true };
        _thread.Start();
    }

    public void Check()
    {
        if (_failure is { } failure) throw new ViolationException(failure);
    }

    /// <summary>Reads until the end of all partitions, and returns their records.</summary>
    public List<WrittenRecord>[] Finish()
    {
        IEnumerable<Confluent.Kafka.TopicPartition> all =
            _partitions.Select(static (_, i) => new Confluent.Kafka.TopicPartition(ChaosCluster.Topic, i));
        long[] ends = [.. all.Select(one => _consumer.QueryWatermarkOffsets(one, TimeSpan.FromMinutes(1)).High.Value)];
        Patience.WaitUntil(
            "a consumer has read everything",
            () => _failure is not null || _partitions.Zip(ends).All(static one => Count(one.First) >= one.Second));
        Check();
        return _partitions;
    }

    public void Dispose()
    {
        _isEnding = true;
        _thread.Join();
        _consumer.Dispose();
    }

    /// <summary>Without transactions each offset has a record, so their number tells how far the partition was read.</summary>
    private static int Count(List<WrittenRecord> records)
    {
        lock (records) return records.Count;
    }

    private void Run()
    {
        while (!_isEnding && _failure is null)
        {
            try
            {
                if (_consumer.Consume(100) is not { } read) continue;
                WrittenRecord record = WrittenRecord.Parse(read);
                List<WrittenRecord> records = _partitions[read.Partition];
                if (record.Offset != records.Count)
                    _failure = $"{_consumer.Name} got {record} of partition {read.Partition.Value} instead of offset {records.Count}";
                lock (records) records.Add(record);
            }
            catch (ConsumeException failure)
            {
                _failure = $"{_consumer.Name}: {failure.Error}";
            }
        }
    }
}
