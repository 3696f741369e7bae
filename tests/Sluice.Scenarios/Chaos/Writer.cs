using System.Diagnostics;

namespace Sluice.Scenarios.Chaos;

using Confluent.Kafka;

/// <summary>
/// An idempotent producer that writes numbered records to all partitions. It never gives up, so each failure is a violation.
/// </summary>
internal sealed class Writer : IDisposable
{
    private const int PauseMs = 10;
    private const int MaxWaiting = 20_000;

    private readonly int _number;
    private readonly Acknowledgements[] _partitions;
    private readonly IProducer<Null, string> _producer;
    private readonly Thread _thread;
    private volatile string? _failure;
    private volatile bool _isEnding;
    private int _waiting;

    public Writer(int number, Acknowledgements[] partitions, ClientLog log)
    {
        (_number, _partitions) = (number, partitions);
        var settings = new ProducerConfig
        {
            BootstrapServers = ChaosCluster.Bootstrap,
            ClientId = $"writer-{number}",
            Acks = Acks.All,
            EnableIdempotence = true,
            MessageTimeoutMs = 0,
            LingerMs = 5,

            // With the long times of librdkafka's defaults, the results would say little about the cluster.
            RequestTimeoutMs = 2_000,
            SocketTimeoutMs = 3_000,
            ReconnectBackoffMaxMs = 200,
        };
        _producer = new ProducerBuilder<Null, string>(settings)
            .SetLogHandler((_, line) => log.Add(line))
            .SetErrorHandler((_, error) => _failure ??= error.IsFatal ? $"writer {number}: {error}" : null)
            .Build();
        _thread = new Thread(Run) { IsBackground = true };
        _thread.Start();
    }

    public void Check()
    {
        if (_failure is { } failure) throw new ViolationException(failure);
    }

    /// <summary>Stops writing, and waits until all records are acknowledged.</summary>
    public void Finish()
    {
        _isEnding = true;
        _thread.Join();
        Patience.WaitUntil($"writer {_number} has all acknowledgements", () => _failure is not null || Volatile.Read(ref _waiting) == 0);
        Check();
    }

    public void Dispose()
    {
        _isEnding = true;
        _thread.Join();
        _producer.Dispose();
    }

    private void Run()
    {
        for (int number = 0; !_isEnding && _failure is null; number++)
        {
            while (Volatile.Read(ref _waiting) >= MaxWaiting && !_isEnding) Thread.Sleep(PauseMs);
            Send(number);
            Thread.Sleep(PauseMs);
        }
    }

    private void Send(int number)
    {
        long sentAt = Stopwatch.GetTimestamp();
        var place = new Confluent.Kafka.TopicPartition(ChaosCluster.Topic, number % _partitions.Length);
        Interlocked.Increment(ref _waiting);
        var message = new Message<Null, string> { Value = WrittenRecord.ToValue(_number, number) };
        _producer.Produce(place, message, report =>
        {
            if (report.Error.IsError) _failure ??= $"writer {_number}, record {number} for {place}: {report.Error}";
            else _partitions[place.Partition].Add(new WrittenRecord(_number, number, report.Offset.Value), sentAt);
            Interlocked.Decrement(ref _waiting);
        });
    }
}
