using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>
/// Applications with Java's clients and with librdkafka. Each writes records that are unique to one topic, and reads all of it in a group
/// of its own. They create the topic again if it is missing, as the clients' defaults have it.
/// </summary>
internal sealed class Payments(Machines machines) : IDisposable
{
    public const string Topic = "payments";
    public const int PauseMs = 200;

    private const int PartitionCount = 6;
    private const int RecordsOfProgress = 10;
    private const string RetentionMs = "9000000000";

    private readonly ClientProcesses _processes = new("Growth");
    private readonly PaymentBook _java = new("java");
    private readonly PaymentBook _librdkafka = new("librdkafka");
    private LibrdkafkaPayments? _running;
    private int _starts;

    /// <summary>The records that the producers were told to be safe so far.</summary>
    public string[] Acknowledged => [.. Books.SelectMany(static book => book.Acknowledged)];

    private PaymentBook[] Books => [_java, _librdkafka];

    public void Create() =>
        machines.Type("topic", "create", Topic, "--partitions", $"{PartitionCount}", "--config", $"retention.ms={RetentionMs}");

    public void Start()
    {
        _starts++;
        string[] words = ["Payments", machines.LoginFile, Machines.AllServers, Topic, _java.Library, $"java-{_starts}-", $"{PauseMs}"];
        _processes.Start(_java.Library, isJava: true, words, TakeJavaLine);
        _running = new LibrdkafkaPayments(machines, _librdkafka, $"librdkafka-{_starts}-");
    }

    public void Stop()
    {
        _processes.Kill();
        _running?.Dispose();
        _running = null;
    }

    /// <summary>Waits until each producer has got some more acknowledgements.</summary>
    public async Task AwaitProgressAsync()
    {
        foreach ((PaymentBook book, int before) in Books.Select(static book => (book, book.Acknowledged.Count)).ToArray())
            await Until.TrueAsync(() => book.Acknowledged.Count >= before + RecordsOfProgress, $"{book.Library} writes");
    }

    public void AssertNoFailures() => Assert.Empty(Books.SelectMany(static book => book.Failures));

    /// <summary>Forgets the writes that were refused, as they may be while their topic or partition is missing.</summary>
    public void ForgiveFailures()
    {
        foreach (PaymentBook book in Books.Where(static book => !book.Failures.IsEmpty))
        {
            Console.WriteLine($"{book.Library} was told of {book.Failures.Count} failed writes, such as {book.Failures.First()}");
            book.Failures.Clear();
        }
    }

    /// <summary>The topic must have its settings and each promised record once, and both consumers must get to see all of these.</summary>
    public async Task VerifyAsync(KafkaClient kafka, string[] promised)
    {
        Assert.Equal(PartitionCount, (await kafka.Admin.DescribeTopicAsync(Topic)).Partitions.Count);
        Assert.Equal(RetentionMs, (await kafka.Admin.DescribeConfigAsync(ConfigTarget.Topic(Topic)))["retention.ms"].Value);
        ILookup<string, string> stored = (await ReadAllAsync(kafka)).ToLookup(static record => record);
        Assert.Empty(promised.Where(record => stored[record].Count() != 1).Select(record => $"{record} {stored[record].Count()} times"));
        foreach (PaymentBook book in Books)
            await Until.TrueAsync(() => promised.All(book.HasRead), $"{book.Library} has read all that was promised");
        Console.WriteLine($"{Topic} has the {promised.Length} promised records once each, and both libraries have read them");
    }

    public void Dispose()
    {
        Stop();
        _processes.Dispose();
    }

    private static async Task<List<string>> ReadAllAsync(KafkaClient kafka)
    {
        TopicPartition[] partitions = [.. Enumerable.Range(0, PartitionCount).Select(static i => new TopicPartition(Topic, i))];
        Dictionary<TopicPartition, long> ends = (await kafka.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest))
            .ToDictionary(static end => end.Item, static end => (long)end.EnsureSuccess().Offset);
        HashSet<TopicPartition> unread = [.. partitions.Where(partition => ends[partition] > 0)];
        var committed = new ConsumerConfig { IsolationLevel = IsolationLevel.ReadCommitted };
        await using var consumer = kafka.CreateConsumer<string, string>(committed);
        consumer.Assign([.. partitions.Select(static one => new TopicPartitionOffset(Topic, one.Partition, Offset.Beginning))]);
        List<string> records = [];
        while (unread.Count > 0)
        {
            if (await consumer.ConsumeOneAsync(SluiceProgram.Patience) is not { } record)
                throw new TimeoutException($"The ends of {string.Join(", ", unread)} can't be read.");
            records.Add(record.Value!);
            TopicPartitionOffset at = record.TopicPartitionOffset;
            if ((long)at.Offset + 1 >= ends[at.TopicPartition]) unread.Remove(at.TopicPartition);
        }
        return records;
    }

    private void TakeJavaLine(string line)
    {
        string[] words = line.Split(' ', 2);
        if (words is ["acknowledged", var written]) _java.Acknowledged.Enqueue(written);
        else if (words is ["failed", var reason]) _java.Failures.Enqueue(reason);
        else if (words is ["read", var read]) _java.OnRead(read);
        else Console.WriteLine($"    java: {line}");
    }
}
