using System.Text;
using Sluice.Base;
using Sluice.Server.Lifecycle.Formatting;
using Sluice.Server.Quorum;
using Sluice.Server.Settings;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Crashes;

/// <summary>Simulates power cuts while a directory is formatted. Afterwards it is either complete, or it can be formatted again.</summary>
public sealed class FormatCrashTests(ITestOutputHelper output)
{
    private static readonly string[] Directories = ["/a", "/meta"];
    private static readonly BrokerSettings Settings = ReadSettings("log.dirs=/a\nmetadata.log.dir=/meta");
    private static readonly FormatRequest Request =
        new() { ClusterId = "MkU3OEVBNTcwNTJENDM2Qk", Standalone = true, IgnoreFormatted = true };

    [Fact]
    public void After_a_crash_while_formatting_a_directory_is_complete_or_can_be_formatted_again()
    {
        var disk = new MemoryDisk();
        var images = new CrashImages(new Prng(1), CrashEffort.CutEvery(1), CrashEffort.Samples);
        using var recorder = new CrashRecorder(disk, images, image =>
        {
            foreach (string directory in Directories.Where(d => IsFormatted(image, d))) AssertWhole(image, directory);
            Format(image);
            image.Crash(CrashPolicies.LoseUnsynced);
            foreach (string directory in Directories) AssertWhole(image, directory);
        });

        Format(disk);
        recorder.Now();

        output.WriteLine($"{recorder.Count} images");
        Assert.True(recorder.Count > 300);
    }

    [Fact]
    public void A_folder_that_a_restart_of_the_machine_may_empty_is_not_formatted_unless_the_settings_name_it()
    {
        var disk = new MemoryDisk();
        var formatter = new StorageFormatter(ReadSettings(dataFolders: ""), disk, nowMs: 1000, new Prng(3));

        var refusal = Assert.Throws<StorageFormatException>(() => formatter.Format(Request, TextWriter.Null));

        Assert.StartsWith("log.dirs is not set", refusal.Message, StringComparison.Ordinal);
    }

    private static void Format(MemoryDisk disk) =>
        new StorageFormatter(Settings, disk, nowMs: 1000, new Prng(3)).Format(Request, TextWriter.Null);

    private static BrokerSettings ReadSettings(string dataFolders)
    {
        string[] lines =
        [
            "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER", dataFolders,
            "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093", "controller.quorum.bootstrap.servers=127.0.0.1:9093",
        ];
        var properties = ServerProperties.FromFile(Encoding.UTF8.GetBytes(string.Join('\n', lines)), "server.properties");
        return BrokerSettings.Read(properties, "here");
    }

    private static bool IsFormatted(MemoryDisk disk, string directory) =>
        disk.DirectoryExists(directory) && LogDirectoryIdentity.Read(disk, directory) is not null;

    private static void AssertWhole(MemoryDisk disk, string directory)
    {
        MetaProperties? properties = LogDirectoryIdentity.Read(disk, directory);
        Assert.Equal((Request.ClusterId, 1), (properties?.ClusterId, properties?.NodeId));
        Assert.NotNull(SnapshotFile.Read(disk, $"{directory}/{BootstrapFile.Name}", default));
        if (directory != "/meta") return;
        Assert.NotNull(SnapshotFile.Read(disk, $"{directory}/{MetadataLog.Partition}/{SnapshotName.Of(SnapshotName.Bootstrap)}", default));
    }
}
