using Sluice.Base.Transports;
using Sluice.Server.Settings;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Cli.Commands.Nodes;

/// <summary>Explains why <c>sluice up</c> could not start, and which of its flags help.</summary>
internal static class UpFailure
{
    /// <summary>Returns the text for the user, or null if no flag helps.</summary>
    public static string? Explain(Exception failure, BrokerSettings settings) => failure switch
    {
        LogDirectoryException { Problem: LogDirectoryProblem.Locked } locked =>
            $"Log directory {locked.Directory} is in use by another process. Stop that broker, or start this one with --ephemeral "
            + "--port 19092.",
        LogDirectoryException { InnerException: DiskException disk } => ExplainDisk(disk, settings),
        DiskException disk => ExplainDisk(disk, settings),
        ListenException { IsPortTaken: true } taken when UpSettings.ChoosePorts(settings) => ExplainPort(taken, settings),
        _ => null,
    };

    private static string ExplainDisk(DiskException failure, BrokerSettings settings)
    {
        IReadOnlyList<string> all = settings.Disk.AllDirs;
        string directory = all.FirstOrDefault(d => failure.Path.StartsWith(d, StringComparison.Ordinal)) ?? all[0];
        string reason = File.Exists(directory) ? "it is a file" : failure.Message;
        string verb = Path.Exists(directory) ? "use" : "create";
        return $"Cannot {verb} the data directory {directory}: {reason}. Choose another with --data, or use --ephemeral.";
    }

    private static string ExplainPort(ListenException taken, BrokerSettings settings)
    {
        bool isController = settings.Listeners.Listeners.Any(l => l.Port == taken.Port && settings.Listeners.IsController(l.Name));
        string which = isController ? " That is the controller's port (--port plus 1)." : "";
        return $"{taken.Message}{which} Choose another port with --port.";
    }
}
