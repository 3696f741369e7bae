using System.Globalization;
using Sluice.Load.Cells;
using Sluice.Load.Servers;

namespace Sluice.Load;

/// <summary>The options of the command line.</summary>
internal sealed class Options
{
    public const string Usage =
        """
        Sluice.Load [SERVER…] [CELL…] [options]
          SERVER  kafka | sluice | floor            Apache Kafka in KAFKA_HOME; Sluice and the floor, published from this repository
                  sluice-readytorun                 Sluice without native code
                  kafka-flush                       the first Kafka, while it has flush.messages=1; only in cells that produce
                  sluice-noflush                    the first Sluice's program, with sluice.log.flush.before.ack=false
                  NAME=DIR | NAME=HOST:PORT:PID     a program's directory, or a running server; kafka… and floor… say the kind, all else
                                                    is Sluice. Ratios refer to the first one. Default: kafka sluice floor
          CELL    names, or beginnings of names (produce, fetch-), or one of the sets headline and durable; default: all
          --pairs N        runs of each server per cell (7)          --quick        three pairs, shorter warm-up
          --pairs NAME:N   fewer runs for one server
          --warm S         seconds of warm-up per cell (3)           --tsv FILE     every run, tab-separated
          --warm NAME:S    the same for one server only              --chart FILE   an SVG chart of the summary
          --from FILE      measures nothing: the summary and the chart of an earlier --tsv. Cells of a second --from replace the first's
          --repeats N      disturbed runs repeated per cell, at most (half of all); per server in the cells that produce at a fixed rate
          --set KEY=VALUE  server setting; --set NAME:KEY=VALUE for one server only
          --slow-flushes   adds 2 ms to each flush of the servers that the cells share
          --rate N         records per second of the latency cell (1000)
          --dir DIR        where data goes (the system's temporary directory)       --seed N
        """;

    private readonly List<(string? Name, string Setting)> _settings = [];
    private readonly Dictionary<string, double> _ownWarmSeconds = [];
    private readonly Dictionary<string, int> _ownPairs = [];
    private double _warmSeconds = 3;

    public List<ServerSource> Servers { get; } = [];

    public List<Cell> Cells { get; } = [];

    public int Pairs { get; private set; } = 7;

    /// <summary>How many disturbed runs of a cell are repeated. Null means half as many as it has runs.</summary>
    public int? Repeats { get; private set; }

    public int Rate { get; private set; } = 1000;

    public bool HasSlowFlushes { get; private set; }

    public string? Tsv { get; private set; }

    public string? Chart { get; private set; }

    /// <summary>Files of <c>--tsv</c>. If there are any, nothing is measured.</summary>
    public List<string> EarlierRuns { get; } = [];

    public string Directory { get; private set; } = Path.GetTempPath();

    public int Seed { get; private set; } = Environment.TickCount;

    public static Options Parse(string[] args)
    {
        var options = new Options();
        var words = new Queue<string>(args);
        List<string> servers = []; // some are built first, which must not keep the user from learning of a mistake
        while (words.TryDequeue(out string? word))
        {
            if (word.StartsWith("--", StringComparison.Ordinal)) options.Set(word, words);
            else if (word is "kafka" or "sluice" or Programs.ReadyToRun or "floor" || IsVariant(word) || HasPlace(word)) servers.Add(word);
            else options.AddCells(word);
        }
        if (options.EarlierRuns.Count > 0) return options;
        if (servers.Count == 0) servers = ["kafka", "sluice", "floor"];
        if (options.Chart is not null && !servers.Exists(server => ServerSource.KindOf(server) == ServerKind.Kafka))
            throw new ArgumentException("--chart compares with Apache Kafka, so name the server kafka too");
        options.RequireKnown([.. servers.Select(server => server.Split('=')[0])]);
        RequireFolder("--chart", options.Chart);
        RequireFolder("--tsv", options.Tsv);
        options.AddServers(servers);
        if (options.Cells.Count == 0) options.Cells.AddRange(Matrix.All);
        if (options.Servers.Select(server => server.Name).Distinct().Count() < options.Servers.Count)
            throw new ArgumentException("two servers of one name");
        return options;
    }

    /// <summary>Returns the settings for all servers and for this one.</summary>
    public string[] SettingsFor(ServerSource server) =>
    [
        .. _settings.Where(set => set.Name is null || set.Name == server.Name).Select(set => set.Setting),
        .. server.Name == ServerSource.UnflushedSluice ? [$"{ServerSource.FlushSetting}=false"] : Array.Empty<string>(),
    ];

    public double WarmSecondsFor(ServerSource server) => _ownWarmSeconds.GetValueOrDefault(server.Name, _warmSeconds);

    public int PairsFor(ServerSource server) => _ownPairs.GetValueOrDefault(server.Name, Pairs);

    private static bool HasPlace(string server) => server.Contains('=', StringComparison.Ordinal);

    private static bool IsVariant(string server) => server is ServerSource.FlushingKafka or ServerSource.UnflushedSluice;

    private static void RequireFolder(string option, string? file)
    {
        if (file is not null && (System.IO.Directory.Exists(file) || !Path.Exists(Path.GetDirectoryName(Path.GetFullPath(file)))))
            throw new ArgumentException($"{option} {file}: name a file in a folder that exists");
    }

    private void AddServers(List<string> names)
    {
        foreach (string name in names.Where(name => !IsVariant(name)))
            Servers.Add(HasPlace(name) ? ServerSource.Parse(name) : Programs.Default(name));
        if (Servers.Exists(server => server.IsFlushingKafka))
            throw new ArgumentException($"{ServerSource.FlushingKafka} uses the nodes of the first Kafka, so write it without a place");
        foreach (string name in names.Where(IsVariant))
        {
            ServerSource? original = Servers.Find(server => server.Kind == ServerSource.KindOf(name));
            if (original is not { IsRunning: false })
                throw new ArgumentException($"{name} is a variant of a server that the tool starts, so name that server too");
            Servers.Add(original with { Name = name });
        }
    }

    private void RequireKnown(string[] servers)
    {
        if (_settings.Exists(set => set.Name == ServerSource.FlushingKafka))
            throw new ArgumentException($"--set: {ServerSource.FlushingKafka} has the settings of the first Kafka");
        if (_ownWarmSeconds.Keys.Except(servers).FirstOrDefault() is { } warmed) throw new ArgumentException($"--warm: no server {warmed}");
        if (_ownPairs.Keys.Except(servers).FirstOrDefault() is { } paired) throw new ArgumentException($"--pairs: no server {paired}");
        if (_settings.Select(set => set.Name).OfType<string>().Except(servers).FirstOrDefault() is { } changed)
            throw new ArgumentException($"--set: no server {changed}");
    }

    private void Set(string name, Queue<string> words)
    {
        string Next() => words.TryDequeue(out string? value) ? value : throw new ArgumentException($"{name} wants a value");
        int Number() => int.TryParse(Next(), out int number) ? number : throw new ArgumentException($"{name} wants a whole number");
        switch (name)
        {
            case "--quick":
                Pairs = 3;
                _warmSeconds = 2;
                break;
            case "--slow-flushes": HasSlowFlushes = true; break;
            case "--pairs": SetPairs(Next()); break;
            case "--repeats": Repeats = Number(); break;
            case "--warm": SetWarmSeconds(Next()); break;
            case "--rate": Rate = Number(); break;
            case "--seed": Seed = Number(); break;
            case "--tsv": Tsv = Next(); break;
            case "--chart": Chart = Next(); break;
            case "--from": EarlierRuns.Add(Next()); break;
            case "--dir": Directory = Path.GetFullPath(Next()); break;
            case "--set": AddSetting(Next()); break;
            default: throw new ArgumentException($"unknown option {name}");
        }
    }

    private void SetPairs(string text)
    {
        int colon = text.LastIndexOf(':');
        if (!int.TryParse(text[(colon + 1)..], out int pairs)) throw new ArgumentException($"--pairs {text}: NUMBER or NAME:NUMBER");
        if (colon < 0) Pairs = pairs;
        else _ownPairs[text[..colon]] = pairs;
    }

    private void SetWarmSeconds(string text)
    {
        int colon = text.LastIndexOf(':');
        if (!double.TryParse(text[(colon + 1)..], CultureInfo.InvariantCulture, out double seconds))
            throw new ArgumentException($"--warm {text}: SECONDS or NAME:SECONDS");
        if (colon < 0) _warmSeconds = seconds;
        else _ownWarmSeconds[text[..colon]] = seconds;
    }

    private void AddSetting(string text)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        if (equals <= 0) throw new ArgumentException($"--set {text}: KEY=VALUE");
        int colon = text[..equals].IndexOf(':', StringComparison.Ordinal);
        _settings.Add(colon < 0 ? (null, text) : (text[..colon], text[(colon + 1)..]));
    }

    private void AddCells(string name)
    {
        Cell[] exact = name switch
        {
            "headline" => [.. Matrix.All.Where(cell => cell.Title is not null)],
            "durable" => [.. Matrix.Durable.Select(durable => Matrix.All.Single(cell => cell.Name == durable))],
            _ => [.. Matrix.All.Where(cell => cell.Name == name)],
        };
        Cell[] found = exact.Length > 0 ? exact : [.. Matrix.All.Where(cell => cell.Name.StartsWith(name, StringComparison.Ordinal))];
        if (found.Length == 0)
            throw new ArgumentException($"no server or cell {name}. The cells: {string.Join(' ', Matrix.All.Select(cell => cell.Name))}");
        Cells.AddRange(found.Except(Cells));
    }
}
