using Rd = Confluent.Kafka;

namespace Sluice.Scenarios.Growth;

/// <summary>Does with librdkafka what <c>Payments.java</c> does.</summary>
internal sealed class LibrdkafkaPayments : IDisposable
{
    private readonly Dictionary<string, string> _connection;
    private readonly PaymentBook _book;
    private readonly Thread[] _threads;
    private volatile bool _isEnding;

    public LibrdkafkaPayments(Machines machines, PaymentBook book, string prefix)
    {
        // librdkafka can't read Java's sasl.jaas.config, which ends with password="…";
        string jaas = File.ReadLines(machines.LoginFile).Single(static line => line.Contains("password", StringComparison.Ordinal));
        _connection = new()
        {
            ["bootstrap.servers"] = Machines.AllServers,
            ["security.protocol"] = "SASL_SSL",
            ["sasl.mechanism"] = "SCRAM-SHA-512",
            ["sasl.username"] = "admin",
            ["sasl.password"] = jaas.Split('"')[^2],
            ["ssl.ca.location"] = machines.AuthorityFile,
            ["log_level"] = "2", // most of the addresses refuse connections
        };
        _book = book;
        _threads = [new(() => Produce(prefix)) { IsBackground = true }, new(Consume) { IsBackground = true }];
        foreach (Thread thread in _threads) thread.Start();
    }

    public void Dispose()
    {
        _isEnding = true;
        foreach (Thread thread in _threads) thread.Join();
    }

    /// <summary>After a fatal error, an application has to make a new producer.</summary>
    private void Produce(string prefix)
    {
        var config = new Rd.ProducerConfig(new Dictionary<string, string>(_connection))
        {
            EnableIdempotence = true,
            MessageTimeoutMs = 600_000,
        };
        for (long number = 0; !_isEnding;)
        {
            using var producer = new Rd.ProducerBuilder<string, string>(config).Build();
            while (!_isEnding && TrySend(producer, $"{prefix}{number++}")) Thread.Sleep(Payments.PauseMs);
        }
    }

    private bool TrySend(Rd.IProducer<string, string> producer, string record)
    {
        try
        {
            producer.Produce(Payments.Topic, new() { Key = record, Value = record }, report =>
            {
                if (report.Error.IsError) _book.Failures.Enqueue($"{record} {report.Error.Reason}");
                else _book.Acknowledged.Enqueue(record);
            });
            return true;
        }
        catch (Rd.KafkaException failure)
        {
            _book.Failures.Enqueue($"{record} {failure.Message}");
            return !failure.Error.IsFatal && failure.Error.Code != Rd.ErrorCode.Local_Fatal;
        }
    }

    private void Consume()
    {
        var config = new Rd.ConsumerConfig(new Dictionary<string, string>(_connection))
        {
            GroupId = _book.Library,
            AutoOffsetReset = Rd.AutoOffsetReset.Earliest,
        };
        using var consumer = new Rd.ConsumerBuilder<string, string>(config).Build();
        consumer.Subscribe(Payments.Topic);
        while (!_isEnding)
        {
            try
            {
                if (consumer.Consume(TimeSpan.FromSeconds(1)) is { } read) _book.OnRead(read.Message.Value);
            }
            catch (Rd.ConsumeException failure)
            {
                Console.WriteLine($"    {_book.Library}: the consumer says {failure.Message}");
            }
        }
        consumer.Close();
    }
}
