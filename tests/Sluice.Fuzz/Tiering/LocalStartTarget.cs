using System.Text;
using Sluice.Base;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Files;
using Sluice.Fuzz.Security;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;

namespace Sluice.Fuzz.Tiering;

/// <summary>The numbers of <c>local-log-start</c>, which get a right checksum. The log must open with any, and do so again.</summary>
internal sealed class LocalStartTarget(string name) : TextTarget(
    name, "0¦1", $" 0¦{Number}", $" 20¦{Number}", $" 0¦{Number}", $" 0¦{Number}", $" 1¦{Number}", $" 10¦{Number}")
{
    private const string Number = " 0¦ 3¦ 60¦ 500¦ -1¦ 2147483647¦ 4294967296¦ 4611686018427387904¦ 9223372036854775807¦";

    private readonly LogImages _images = new();

    public override long AllowedBytes(int inputBytes) => 4 << 20;

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromMilliseconds(50);

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        var disk = new MemoryDisk();
        using LogDirectory directory = LogImages.OpenDirectory(disk);
        string folder = $"{LogImages.Root}/{LogImages.Partition}";
        disk.CreateDirectory(folder);
        foreach ((string file, byte[] bytes) in _images.All[0]) AtomicFile.Write(disk, $"{folder}/{file}", bytes);
        AtomicFile.Write(disk, $"{folder}/{LocalStartFile.Name}", [.. Encoding.ASCII.GetBytes($"{Crc32C.Compute(input)} "), .. input]);
        meter.Begin();
        PartitionLog log = LogImages.Open(directory, isClean: input.Length % 2 == 0, recoveryPoint: 0, isCompact: false);
        meter.End();
        (long start, long local, long end) = (log.LogStartOffset, log.LocalStartOffset, log.LogEndOffset);
        if (start < 0 || start > local || local > end) throw new FuzzFinding($"a log from {start} over {local} to {end}");
        if (start < local) meter.Accept();
        meter.NoteSize(local);
        meter.NoteSize(log.EndOffsetForEpoch(0).EndOffset);
        log.Close(clean: true);
        using PartitionLog again = LogImages.Open(directory, isClean: true, end, isCompact: false, start);
        if (directory.IsOffline || again.LogStartOffset != start || again.LogEndOffset != end)
            throw new FuzzFinding("the log has changed at its next start");
    }
}
