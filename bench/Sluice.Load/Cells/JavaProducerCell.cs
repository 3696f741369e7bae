using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Apache Kafka's Java producers, one for each partition, send full, uncompressed batches.</summary>
internal sealed record JavaProducerCell(string Name, int Batches, int RecordBytes, int BatchRecords)
    : ProducerProgramCell(Name, CompressionType.None, Batches * BatchRecords, RecordBytes, BatchRecords)
{
    // The cell with the most requests comes first, because Kafka has to compile the code for this client's versions.
    public static IEnumerable<JavaProducerCell> All =>
    [
        new("java-1k", 80_000, 954, 1) { Title = "Java, 1 KiB requests", WarmTimes = 3 },
        new("java-100b", 24_000, 100, 150) { Title = "Java, 150 records of 100 bytes" },
        new("java-1m", 4_304, 1_000, 990) { Title = "Java, 1 MB batches, 4 GiB on end", WarmBatches = 400, KeepsDiskBusy = true },
    ];

    /// <summary>The batches for one topic of the warm-up, which should not reach the disk.</summary>
    public int WarmBatches { get; init; } = Batches;

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new JavaProducerWorkload(this, server, place);
}
