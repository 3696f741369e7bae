using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Loops;

/// <summary>An idempotent producer with connections of its own, which sends uncompressed records to the partitions in turn.</summary>
internal sealed class SteadyProducer : IDisposable
{
    private readonly KafkaClient _client;
    private readonly IProducer<byte[], byte[]> _producer;
    private readonly string _topic;
    private readonly int _partitions;
    private readonly byte[] _value;

    public SteadyProducer(Endpoint server, string topic, int partitions, int recordBytes, int lingerMs)
    {
        (_topic, _partitions, _value) = (topic, partitions, new byte[recordBytes]);
        new Random(1).NextBytes(_value);
        _client = new KafkaClient(new ClientConfig { BootstrapServers = $"{server.Host}:{server.Port}" });
        _producer = _client.CreateProducer<byte[], byte[]>(new ProducerConfig
        {
            EnableIdempotence = true, CompressionType = CompressionType.None, LingerMs = lingerMs, BatchSize = 512 << 10,
        });
    }

    /// <summary>Returns the times from when records should have been sent until their acknowledgements. Throws if one fails.</summary>
    public LatencyHistogram Send(int perSecond, int seconds)
    {
        var latencies = new LatencyHistogram();
        string? failure = null;
        DeliveryHandler onDelivery = OnDelivery;
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < perSecond * seconds; i++)
        {
            long due = start + (i * Stopwatch.Frequency / perSecond);
            while (Stopwatch.GetTimestamp() < due) Thread.Sleep(1);
            var record = new ProducerRecord<byte[], byte[]>(_topic, BitConverter.GetBytes(due), _value) { Partition = i % _partitions };
            _producer.EnqueueAsync(in record, onDelivery, due).AsTask().GetAwaiter().GetResult();
        }
        _producer.FlushAsync().GetAwaiter().GetResult();
        return failure is null ? latencies : throw new InvalidOperationException($"producing to {_topic}: {failure}");

        void OnDelivery(in DeliveryReport report, object? due)
        {
            if (!report.Succeeded) failure = $"{report.Error}";
            lock (latencies) latencies.Add((long)Stopwatch.GetElapsedTime((long)due!).TotalMicroseconds);
        }
    }

    public void Dispose() => _client.DisposeAsync().AsTask().GetAwaiter().GetResult();
}
