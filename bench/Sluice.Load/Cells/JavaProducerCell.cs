using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Apache Kafka's ProducerPerformance sends full, uncompressed batches. The floor does not take those.</summary>
internal sealed record JavaProducerCell(string Name, int Records, int RecordBytes, int BatchRecords)
    : ProducerProgramCell(Name, CompressionType.None, Records, RecordBytes, BatchRecords)
{
    private const int RecordOverhead = 10;

    /// <summary>Room for the header of a batch, but not for another record.</summary>
    private const int BatchOverhead = 80;

    // The cell with the most requests comes first, because Kafka has to compile the code for this client's versions.
    public static IEnumerable<JavaProducerCell> All =>
    [
        new("java-1k", 10_000, 954, 1) { Title = "Java, 1 KiB requests", WarmTimes = 3 },
        new("java-100b", 750_000, 100, 150) { Title = "Java, 150 records of 100 bytes" },
        new("java-1m", 396_000, 1_000, 990) { Title = "Java, 1 MB batches" },
    ];

    // With more, a request would have several batches.
    public override int Partitions => 1;

    public override long ProgramBytes => 256 << 20;

    // Without a file, the program draws a random number for each byte that it sends.
    public override string WriteInput(string directory)
    {
        if (ApacheKafka.Missing is { } reason) throw new NotSupportedException(reason);
        string path = Path.Combine(directory, Name);
        int batchBytes = BatchOverhead + (BatchRecords * (RecordBytes + RecordOverhead));
        File.WriteAllText(path, new string('x', RecordBytes));
        File.WriteAllText($"{path}.properties", $"batch.size={batchBytes}\nlinger.ms=2000\nenable.idempotence=true\n");
        return path;
    }

    public override ProgramResult Send(string address, string topic, string input) => SluiceProgram.RunAs(ApacheKafka.Launcher, null,
    [
        "kafka-producer-perf-test", "--bootstrap-server", address, "--topic", topic, "--num-records", $"{Records}",
        "--throughput", "-1", "--payload-file", input, "--command-config", $"{input}.properties",
    ]);
}
