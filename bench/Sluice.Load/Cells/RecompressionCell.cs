using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Compressed batches of JSON records go to a server that stores them with zstd. Bytes are counted before compression.</summary>
internal sealed record RecompressionCell(string Name, CompressionType Codec) : Cell(Name)
{
    public const int BatchRecords = 100_000 / JsonRecords.Bytes;

    public static IEnumerable<RecompressionCell> All =>
        from codec in (CompressionType[])[CompressionType.Lz4, CompressionType.Gzip]
        let name = KcatCell.NameOf(codec)
        select new RecompressionCell($"recompress-{name}", codec) { Title = $"{name} stored as zstd" };

    public override string Unit => "CPU-s/GiB";

    public override string Mode => "recompress";

    public override string[] Settings(ServerKind kind) => ["compression.type=zstd"];

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new RecompressionWorkload(this, server, place);

    public override double Cost(double serverSeconds, Sample sample) => serverSeconds / (sample.Bytes / (1 << 30));
}
