using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Backups;
using Sluice.Cli.Hosting;
using Sluice.Cli.Support.Terminals;
using Sluice.Server.Hosting;
using Sluice.Server.Hosting.Formatting;
using Sluice.Server.Settings;
using Sluice.Storage.Remote;

namespace Sluice.Cli.Commands.Backups;

/// <summary><c>sluice backup restore</c>.</summary>
internal sealed class BackupRestore : FriendlyCommand
{
    private readonly BackupPlace _place;
    private readonly Argument<string> _file = new("FILE") { Description = "The server.properties of the new node." };
    private readonly Option<string?> _backup = Text("--backup", "NAME", "Restores this backup, and not the newest.");
    private readonly Option<string?> _time = Text("--to-time", "TIME", "Restores the last backup up to a time, such as 2026-01-01T10:00.");
    private readonly Option<string?> _brokers = Text("--brokers", "IDS", "All brokers of the new cluster, if they differ from the old.");
    private readonly Option<string?> _clusterId = Text("--cluster-id", "ID", "The id of the new cluster. By default, it gets a new one.");
    private readonly Option<string?> _controllers = Text("--initial-controllers", "LIST", "Voters, as id@host:port:directoryId.");
    private readonly Option<bool> _standalone = new("--standalone") { Description = "This controller begins a dynamic quorum alone." };
    private readonly Option<bool> _joins = new("--no-initial-controllers") { Description = "This controller joins a dynamic quorum." };
    private readonly Option<bool> _keepsRecords = new("--keep-old-records") { Description = "Sets retention.ms=-1 for all topics." };
    private readonly Option<bool> _isLate = new("--late") { Description = "Other restored nodes already use the tiered storage." };

    public BackupRestore() : base("restore", "Fills the empty directories of a node, in place of kafka-storage format.", SharedFlags.None)
    {
        _place = new BackupPlace(this);
        Add(_file);
        foreach (Option one in (Option[])[_backup, _time, _brokers, _clusterId, _keepsRecords, _standalone, _controllers, _joins]) Add(one);
        Add(_isLate);
        Examples =
        [
            new("Restore all on one node", "sluice backup restore /mnt/backups server.properties --standalone --brokers 1"),
            new("Go back in time, on each node", "sluice backup restore /mnt/backups server.properties --to-time 2026-01-01T10:00Z"),
        ];
    }

    protected override Task<int> RunAsync(CommandRun run)
    {
        InputText.AllowOne((_standalone.Name, run.Get(_standalone)),
            (_controllers.Name, run.Get(_controllers) is not null), (_joins.Name, run.Get(_joins)));
        using IBackupFiles files = _place.Open(run);
        var folder = new BackupFolder(files);
        Manifest manifest = ChooseBackup(run, folder);
        var plan = new RestorePlan(folder, manifest, InputText.ParseNumbers(_brokers.Name, run.Get(_brokers) is { } ids ? [ids] : []));
        if (run.Get(_clusterId) is not null && run.Get(_backup) is null)
            throw CommandFailedException.Usage($"--cluster-id needs --backup, so that all nodes get the same, such as {manifest.Name}.");
        BrokerSettings settings = SettingsLoader.LoadFile(run.Get(_file), [], run.Terminal);
        Check(settings, plan);

        int replicas = 0;
        using var work = new LongWork(run.Terminal, "the records of the backup", HumanText.FormatSize);
        var logs = new LogRestore(folder, plan, Machine.Disk(settings), manifest.Time.ToUnixTimeMilliseconds()) { Work = work };
        var request = new FormatRequest
        {
            ClusterId = run.Get(_clusterId) ?? plan.ClusterId,
            Standalone = run.Get(_standalone),
            InitialControllers = run.Get(_controllers),
            NoInitialControllers = run.Get(_joins),
            RestoredMetadata = plan.CreateMetadata(run.Get(_keepsRecords)),
            RestoreLogs = () => replicas = IsBroker(settings) ? logs.Run(settings.NodeId, settings.Disk.LogDirs) : 0,
        };
        if (!run.Get(_isLate)) RequireUnusedStore(run, settings, request.ClusterId);
        DevelopmentStorage.CreateFormatter(settings).Format(request, TextWriter.Null);
        work.Clear();

        run.Say($"Restored node {settings.NodeId} from the backup {manifest.Name}, with {HumanText.FormatCount(replicas, "replica")}.");
        BackupCommands.WarnOfDoubt(run, manifest);
        if (DateTimeOffset.UtcNow - manifest.Time is { TotalHours: >= 1 } age && !run.Get(_keepsRecords))
        {
            run.Warn($"The backup is {HumanText.FormatDuration(age)} old. Records that have expired since are deleted soon after the start."
                + "\nTo prevent that, restore with --keep-old-records.");
        }
        return Task.FromResult(run.Finish($"The cluster has the id {request.ClusterId}, and needs these brokers: "
            + $"{string.Join(", ", plan.Brokers)}. Restore each of its nodes, and then start them."));
    }

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    private static bool IsBroker(BrokerSettings settings) => settings.Roles.HasFlag(ProcessRoles.Broker);

    private static void Check(BrokerSettings settings, RestorePlan plan)
    {
        if (IsBroker(settings) != plan.Brokers.Contains(settings.NodeId))
        {
            throw CommandFailedException.Usage($"Node {settings.NodeId} is {(IsBroker(settings) ? "a" : "no")} broker, but the partitions "
                + $"would go to {string.Join(", ", plan.Brokers)}.\nList the brokers of the new cluster with --brokers.");
        }
        foreach (string directory in settings.Disk.AllDirs.Where(Directory.Exists))
        {
            if (Directory.EnumerateFileSystemEntries(directory).Any(static entry => Path.GetFileName(entry) != "lost+found"))
                throw new CommandFailedException($"{directory} is not empty, so nothing was restored.\nMove away what is in it.");
        }
    }

    /// <summary>Each restore of a backup gets the same ids, so it would take over what an earlier one has uploaded and deleted.</summary>
    private static void RequireUnusedStore(CommandRun run, BrokerSettings settings, string clusterId)
    {
        if (settings.RemoteStore is not { } address) return;
        try
        {
            using IRemoteStore store =
                address.Kind == StoreKind.Folder ? new FolderStore(Machine.Disk(settings), address.Place) : Machine.OpenCloudStore(address);
            if (store.List($"{clusterId}/").Count == 0) return;
        }
        catch (IOException failure)
        {
            run.Warn($"{failure.Message}\nBefore you start the nodes, make sure that the tiered storage has no folder {clusterId}.");
            return;
        }
        throw new CommandFailedException($"A cluster with the id {clusterId} has already used {address}, so nothing was restored."
            + "\nChoose another sluice.remote.storage.url. If that cluster is running and waits for this node, add --late.");
    }

    private Manifest ChooseBackup(CommandRun run, BackupFolder folder)
    {
        InputText.AllowOne((_backup.Name, run.Get(_backup) is not null), (_time.Name, run.Get(_time) is not null));
        string[] names = folder.Choose(run.Get(_backup));
        if (run.Get(_time) is { } time)
        {
            string last = Manifest.NameOf(InputText.ParseTime(_time.Name, time.TrimStart('@'), DateTimeOffset.UtcNow));
            names = Array.FindAll(names, name => string.CompareOrdinal(name, last) <= 0) is [_, ..] earlier
                ? earlier
                : throw CommandFailedException.NotFound($"There is no backup up to {time}. The oldest is {names[0]}.");
        }
        Manifest newest = folder.Read(names[^1]);
        return Array.FindLast(names[..^1], name => folder.TryRead(name) is { } one && !newest.Continues(one)) is { } other
            ? throw CommandFailedException.Usage($"The backups {other} and {newest.Name} seem to be from different clusters."
                + "\nLook at 'sluice backup list', and choose one with --backup.")
            : newest;
    }
}
