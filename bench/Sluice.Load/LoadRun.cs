using System.Runtime.InteropServices;
using Sluice.Load.Cells;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load;

/// <summary>
/// Starts the servers, runs all cells and prints the results. Cells that need special settings have their own servers. A server that ended
/// is started again for the next cell.
/// </summary>
internal sealed class LoadRun(Options options) : IDisposable
{
    private const int ExitCodeOfSignal = 130;

    private readonly Dictionary<ServerSource, Server> _servers = [];
    private readonly CancellationTokenSource _abandoned = new();
    private readonly string _directory = Directory.CreateDirectory(
        Path.Combine(options.Directory, $"sluice-load-{Environment.ProcessId}")).FullName;

    /// <summary>Returns true if nothing failed.</summary>
    public bool Run()
    {
        using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Abandon);
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Abandon);
        using var tsv = new TsvFile(options.Tsv);
        var comparison = new Comparison(options, new Random(options.Seed), tsv, _abandoned.Token);
        using var java = new JavaProducers();
        using var consumers = new JavaProgram("Consumers.java", heapMiB: 512);
        using var openMessaging = new JavaProgram("OpenMessaging.java", heapMiB: 1024);
        using var backlogReader = new JavaProgram("OpenMessaging.java", heapMiB: 512);
        var place = new RunPlace(_directory, options.SettingsFor, options.Rate)
        {
            Java = java, Consumers = consumers, OpenMessaging = openMessaging, BacklogReader = backlogReader,
        };
        var table = new ResultTable(Console.Out, options.Servers[0].Name, options.Servers.Exists(s => s.Kind == ServerKind.Floor));
        WriteConditions();
        table.WriteHeader();
        bool isWell = true;
        foreach (IGrouping<string, Cell> mode in options.Cells.GroupBy(cell => cell.Mode))
        {
            foreach (Cell cell in mode)
            {
                List<ServerRuns> results = comparison.Run(cell, source => StartIfMissing(source, cell), place);
                if (results.Count > 0) table.Write(cell, results);
                else Progress.Say($"{cell.Name} is skipped, because it is for none of these servers");
                isWell &= results.TrueForAll(runs => runs.Failure is null);
            }
            StopAll();
        }
        Console.WriteLine();
        Summary.Read([tsv.Lines]).Report(Console.Out, options.Chart);
        Progress.Say(isWell ? "done" : "done, with failures");
        return isWell;
    }

    public void Dispose()
    {
        StopAll();
        _abandoned.Dispose();
        if (Directory.Exists(_directory)) Directory.Delete(_directory, recursive: true);
    }

    // If the user ends the tool, all servers are ended, too.
    private void Abandon(PosixSignalContext context)
    {
        context.Cancel = true;
        _abandoned.Cancel();
        Node.KillAll();
        try
        {
            Directory.Delete(_directory, recursive: true);
        }
        catch (IOException)
        {
            // A server that is just ending may still have written a file.
        }
        Environment.Exit(ExitCodeOfSignal);
    }

    private void WriteConditions()
    {
        var drive = new DriveInfo(_directory);
        Console.WriteLine($"{DateTime.UtcNow:yyyy-MM-dd HH:mm} UTC, {Environment.ProcessorCount} cores, Linux {Machine.Kernel},");
        Console.WriteLine($"congestion control {Machine.CongestionControl} for all, data on {drive.DriveFormat} ({_directory}),");
        Console.WriteLine($"{options.Pairs} pairs, seed {options.Seed}{(options.HasSlowFlushes ? ", 2 ms added to each flush" : "")}");
        Console.WriteLine();
        foreach (ServerSource server in options.Servers)
        {
            string[] settings = options.SettingsFor(server);
            string where = server.IsRunning ? $"running, pid {server.RunningProcessId}" : server.Place;
            Console.WriteLine($"* {server.Name}: {where}{(settings.Length > 0 ? ", " : "")}{string.Join(", ", settings)}");
        }
    }

    private Server StartIfMissing(ServerSource source, Cell cell)
    {
        if (_servers.TryGetValue(source, out Server? server) && !server.HasEnded) return server;
        _servers.Remove(source);
        server?.Dispose();
        Progress.Say($"{source.Name} starts");
        string[] settings = [.. cell.Settings(source.Kind), .. options.SettingsFor(source)];
        return _servers[source] = Server.Start(source, _directory, settings, cell.Nodes, cell.HasSlowFlushes || options.HasSlowFlushes);
    }

    private void StopAll()
    {
        foreach (Server server in _servers.Values) server.Dispose();
        _servers.Clear();
    }
}
