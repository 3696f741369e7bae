using System.Globalization;
using Confluent.Kafka;
using Xunit;

// Not below Sluice, whose types would hide those of Confluent.Kafka.
namespace ConfluentClients;

/// <summary>Writes the numbers for Counter.java, and checks that each has one result and raises the count of its key by one.</summary>
internal sealed class CountChecker : IDisposable
{
    public const int Partitions = 4;

    private readonly IProducer<string, string> _producer;
    private readonly IConsumer<string, string> _consumer;
    private readonly Dictionary<string, int> _counts = [];
    private readonly SortedSet<int> _missing = [];

    public CountChecker(string bootstrap)
    {
        var writing = new ProducerConfig { BootstrapServers = bootstrap, EnableIdempotence = true, MessageTimeoutMs = 0, LingerMs = 50 };
        var reading = new ConsumerConfig
        {
            BootstrapServers = bootstrap,
            GroupId = "checker",
            EnableAutoCommit = false,
            IsolationLevel = IsolationLevel.ReadCommitted,
            AutoOffsetReset = AutoOffsetReset.Error,
        };
        _producer = new ProducerBuilder<string, string>(writing).SetLogHandler(static (_, _) => { }).Build();
        _consumer = new ConsumerBuilder<string, string>(reading).SetLogHandler(static (_, _) => { }).Build();
        _consumer.Assign(Enumerable.Range(0, Partitions).Select(static partition => new TopicPartitionOffset("counts", partition, 0)));
    }

    public int Written { get; private set; }

    /// <summary>All numbers below this one have their result.</summary>
    public int Counted => _missing.Count == 0 ? Written : _missing.Min;

    public void WriteNext()
    {
        _producer.Produce("numbers", new Message<string, string> { Key = $"{Written}", Value = $"{Written}" });
        _missing.Add(Written++);
    }

    public void CheckNewResults()
    {
        while (_consumer.Consume(TimeSpan.Zero) is { Message: var result })
        {
            int number = int.Parse(result.Value.Split(' ')[1], CultureInfo.InvariantCulture);
            Assert.True(_missing.Remove(number), $"The number {number} was counted twice.");
            int count = _counts[result.Key] = _counts.GetValueOrDefault(result.Key) + 1;
            Assert.Equal($"{count} {number}", result.Value);
        }
    }

    public void Dispose()
    {
        _producer.Dispose();
        _consumer.Dispose();
    }
}
