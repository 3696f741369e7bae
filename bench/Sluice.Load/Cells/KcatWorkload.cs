using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="KcatCell"/>. Each run starts kcat, which sends the whole file.</summary>
internal sealed class KcatWorkload(KcatCell cell, Server server, RunPlace place) : ProducerProgramWorkload(cell, server, place)
{
    private readonly string[] _options =
    [
        "-X", $"compression.codec={KcatCell.NameOf(cell.Codec)}", "-X", $"batch.size={cell.BatchKiB << 10}", "-X", "linger.ms=50",
        "-X", "enable.idempotence=true", "-X", "message.timeout.ms=30000", "-l", WriteInput(place.Directory, cell.Records),
    ];

    protected override double ProgramSeconds => ProcessReading.OfEndedChildren().Seconds;

    protected override void Send(string address, string topic, int records)
    {
        ProgramResult sent = SluiceProgram.RunAs("kcat", null, ["-P", "-F", "/dev/null", "-b", address, "-t", topic, .. _options]);
        if (sent.ExitCode != 0) throw new InvalidOperationException($"the producer: {sent.Error[..Math.Min(sent.Error.Length, 500)]}");
    }

    private static string WriteInput(string directory, int records)
    {
        if (!Installed.Has("kcat")) throw new NotSupportedException("this cell needs kcat: apt install kcat");
        string path = Path.Combine(directory, "records.json");
        if (File.Exists(path)) return path;
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1 << 20);
        foreach (byte[] value in JsonRecords.Create(records)) file.Write([.. value, (byte)'\n']);
        // Otherwise the system would write it during a run.
        file.Flush(flushToDisk: true);
        return path;
    }
}
