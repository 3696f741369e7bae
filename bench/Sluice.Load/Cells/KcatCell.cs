using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>kcat sends a file of JSON records as an idempotent producer. Bytes are counted before their compression.</summary>
internal sealed record KcatCell(string Name, CompressionType Codec, int BatchKiB)
    : ProducerProgramCell(Name, Codec, 400_000, JsonRecords.Bytes, (BatchKiB << 10) / JsonRecords.Bytes)
{
    public static IEnumerable<KcatCell> All =>
        from kib in (int[])[16, 256]
        from codec in (CompressionType[])[CompressionType.Snappy, CompressionType.Lz4, CompressionType.Zstd]
        select new KcatCell($"kcat-{NameOf(codec)}-{kib}k", codec, kib) { Title = $"kcat, {NameOf(codec)}, {kib} KiB" };

    public static string NameOf(CompressionType codec) => codec.ToString().ToLowerInvariant();

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new KcatWorkload(this, server, place);
}
