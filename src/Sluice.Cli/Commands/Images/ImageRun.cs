using Microsoft.Extensions.Logging;
using Sluice.Base.Text;
using Sluice.Cli.Hosting;
using Sluice.Cli.Hosting.Images;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Tools.Nodes;
using Sluice.Server.Settings;

namespace Sluice.Cli.Commands.Images;

/// <summary>The command of the image: translates, formats new folders, and becomes the node.</summary>
internal static class ImageRun
{
    private const string ClientFolder = "/opt/bitnami/kafka/config";

    public static int Run(string[] args, Terminal terminal)
    {
        StartProfile.Begin();
        StopSignals signals = StopSignals.Listen();
        (List<string> overrides, string? level) = KafkaServerStart.ParseFlags(args);
        LogLevel logLevel = LogLevels.Choose(level, Environment.GetEnvironmentVariable);
        ImagePlan plan = ImageTranslation.Translate(new LocalContainer(), SettingsLoader.ParseOverrides(overrides));
        BrokerSettings settings = SettingsLoader.Load(plan, terminal);
        CertificateTrial.Run(settings);
        RequireWritable(settings.Disk.AllDirs);
        using IDisposable? claim = OnlyBroker.Require(plan, settings.Disk.AllDirs, terminal, signals);
        if (signals.Signal != 0) return ExitCode.Ok;
        if (plan.FormatFlags is { } flags && !settings.Disk.AllDirs.All(static folder => File.Exists($"{folder}/meta.properties")))
            StorageTool.Format(settings, [.. flags, .. ZooKeeperStandIn.TakeUsers()]);
        WriteClientFiles(plan);
        var run = new BrokerRun(signals, logLevel, terminal)
        {
            Prepare = plan.Topics.Count == 0 ? null : (broker, lines) => FirstTopics.CreateAsync(plan, settings, broker, lines),

            // Testcontainers and many scripts wait for the words of Kafka's log, with or without ZooKeeper.
            Hints =
            [
                $"[KafkaServer id={settings.NodeId}] started (kafka.server.KafkaServer)",
                $"[KafkaRaftServer nodeId={settings.NodeId}] Kafka Server started (Transitioning from RECOVERY to RUNNING)",
            ],
        };
        return run.Run(settings);
    }

    /// <summary>The four images have three users, so a volume often belongs to another. One bad disk of several is for the node.</summary>
    private static void RequireWritable(IReadOnlyList<string> folders)
    {
        if (folders.Any(IsWritable)) return;
        throw new CommandFailedException($"The user of this container may not write to {folders[0]}. Give that folder to the user 1000, "
            + "or run the container as its owner: user: \"1001:0\" for a volume of Bitnami's image, user: root for one of wurstmeister's "
            + "or for a folder that Docker has created on the host.");
    }

    private static bool IsWritable(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
            string probe = $"{folder}/.lock";
            if (File.Exists(probe)) File.OpenHandle(probe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
            else File.OpenHandle($"{folder}/.probe", FileMode.Create, FileAccess.Write, options: FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            return e is IOException; // The node explains a full disk or a lock better.
        }
    }

    /// <summary>Health checks and people pass these files to the tools. Files of the user stay as they are.</summary>
    private static void WriteClientFiles(ImagePlan plan)
    {
        if (plan.ClientSettings.Count == 0 || OperatingSystem.IsWindows()) return;
        byte[] content = JavaProperties.Format([.. plan.ClientSettings], "The first user", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        foreach (string name in (string[])["producer", "consumer"])
        {
            try
            {
                using var file = new FileStream($"{ClientFolder}/{name}.properties", options);
                file.Write(content);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It exists, or the folder is read-only. The node doesn't need it.
            }
        }
    }
}
