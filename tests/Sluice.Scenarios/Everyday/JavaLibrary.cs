using System.Diagnostics;

namespace Sluice.Scenarios.Everyday;

/// <summary>Apache Kafka's clients for Java. All producers share one process, and each consumer has its own.</summary>
internal sealed class JavaLibrary : IClientLibrary
{
    private readonly ClientProcesses _processes = new("Everyday") { JavaHeapMiB = 512 };
    private readonly string _servers;
    private readonly Layout _layout;
    private readonly Process _producers;

    public JavaLibrary(string servers, Layout layout, RecordBook book)
    {
        (_servers, _layout) = (servers, layout);
        _producers = _processes.Start("java producers", isJava: true, ["Producers", servers, $"{IClientLibrary.DeliveryTimeoutMs}"], line =>
        {
            if (line.Split(' ') is ["acknowledged", var id, var offset]) book.Acknowledge(Parse(id), Parse(offset));
            else book.Fail($"{Name}: {line}");
        });
    }

    public string Name => "java";

    public async ValueTask SendAsync(PlannedRecord record)
    {
        TopicPartition target = Layout.Find(record.Partition);
        await _producers.StandardInput.WriteLineAsync($"{record.Producer} {target.Topic} {target.Partition} {record.Id} {record.Bytes}");
    }

    public async Task ReadAsync(Reading reading, CancellationToken stop)
    {
        List<string> words = ["Reader", Layout.Prefix, $"{_layout.Partitions}", $"{Layout.PartitionsPerTopic}"];
        words.AddRange([$"bootstrap.servers={_servers}", $"client.id={reading.Name}", "auto.offset.reset=none"]);
        if (!reading.IsLate) words.AddRange([$"group.id={reading.Name}", $"auto.commit.interval.ms={Reading.CommitIntervalMs}"]);
        if (reading.HasSmallLimits)
            words.AddRange([$"max.partition.fetch.bytes={Reading.SmallPartitionBytes}", $"fetch.max.bytes={Reading.SmallFetchBytes}"]);
        Process reader = _processes.Start(reading.Name, isJava: true, [.. words], line =>
        {
            if (stop.IsCancellationRequested) return; // the kill may cut a line
            if (line.Split(' ') is ["read", var topic, var partition, var offset, var id, var bytes])
                reading.Note(Layout.NumberOf(topic, Parse(partition)), Parse(offset), Parse(id), Parse(bytes));
            else reading.Fail(line);
        });
        try
        {
            await reader.WaitForExitAsync(stop);
            reading.Fail($"it has ended with {reader.ExitCode}");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            reader.Kill();
        }
    }

    public void Kill() => _processes.Kill();

    public ValueTask DisposeAsync()
    {
        _processes.Dispose();
        return default;
    }

    private static int Parse(string number) => int.Parse(number, provider: null);
}
