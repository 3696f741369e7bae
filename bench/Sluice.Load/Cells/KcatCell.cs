using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>kcat sends a file of JSON records as an idempotent producer. Bytes are counted before their compression.</summary>
internal sealed record KcatCell(string Name, CompressionType Codec, int BatchKiB)
    : ProducerProgramCell(Name, Codec, 400_000, JsonRecords.Bytes, (BatchKiB << 10) / JsonRecords.Bytes)
{
    public static IEnumerable<KcatCell> All =>
        from kib in (int[])[16, 256]
        from codec in (CompressionType[])[CompressionType.Snappy, CompressionType.Lz4, CompressionType.Zstd]
        select new KcatCell($"kcat-{NameOf(codec)}-{kib}k", codec, kib) { Title = $"kcat, {NameOf(codec)}, {kib} KiB" };

    public override int Partitions => 8;

    public override bool Includes(ServerKind kind) => true;

    public override string WriteInput(string directory)
    {
        if (!Installed.Has("kcat")) throw new NotSupportedException("this cell needs kcat: apt install kcat");
        string path = Path.Combine(directory, "records.json");
        if (File.Exists(path)) return path;
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1 << 20);
        foreach (byte[] value in JsonRecords.Create(Records)) file.Write([.. value, (byte)'\n']);
        // Otherwise the system would write it during a run.
        file.Flush(flushToDisk: true);
        return path;
    }

    public override ProgramResult Send(string address, string topic, string input) => SluiceProgram.RunAs("kcat", null,
    [
        "-P", "-F", "/dev/null", "-b", address, "-t", topic,
        "-X", $"compression.codec={NameOf(Codec)}", "-X", $"batch.size={BatchKiB << 10}", "-X", "linger.ms=50",
        "-X", "enable.idempotence=true", "-X", "message.timeout.ms=30000", "-l", input,
    ]);

    private static string NameOf(CompressionType codec) => codec.ToString().ToLowerInvariant();
}
