namespace Sluice.Scenarios.Outages;

/// <summary>The options of <c>./campaign outages</c>, whose help explains them.</summary>
internal sealed class OutageOptions
{
    private const int HealthyDelayMs = 40;
    private const int MaxBrokers = 24;

    private static readonly string[] KnownFlags =
        ["--tls", "--separate-controllers", "--kafka", "--controller", "--java", "--whole", "--overload", "--one-directory", "--keep"];

    private readonly HashSet<string> _flags = [];
    private readonly Dictionary<string, int> _numbers = new() { ["--nodes"] = 3, ["--seconds"] = 20, ["--healthy"] = 0, ["--delay"] = -1 };

    /// <summary>The <c>sluice</c> that runs the nodes, unless they are Apache Kafka's, and <c>cluster health</c>.</summary>
    public string Program { get; private set; } = SluiceProgram.Path;

    public IReadOnlyList<OutageFault> Faults { get; private set; } = OutageFaults.All;

    /// <summary>More settings for all nodes.</summary>
    public List<string> Settings { get; } = [];

    public int Brokers => _numbers["--nodes"];

    public TimeSpan FaultLength => TimeSpan.FromSeconds(_numbers["--seconds"]);

    /// <summary>How long a cluster without a sick node is watched. Zero if faults are played.</summary>
    public TimeSpan HealthyLength => TimeSpan.FromMinutes(_numbers["--healthy"]);

    public bool IsHealthyRun => HealthyLength > TimeSpan.Zero;

    /// <summary>The time that is added to a round trip between two nodes.</summary>
    public int DelayMs => _numbers["--delay"] is >= 0 and int chosen ? chosen : (IsHealthyRun ? HealthyDelayMs : 0);

    public bool HasTls => _flags.Contains("--tls");

    public bool HasSeparateControllers => _flags.Contains("--separate-controllers");

    public bool IsApache => _flags.Contains("--kafka");

    public bool HitsActiveController => _flags.Contains("--controller");

    public bool HasJava => _flags.Contains("--java");

    public bool MayEndEarly => !_flags.Contains("--whole");

    public bool IsOverloaded => _flags.Contains("--overload");

    public bool HasOneDirectory => _flags.Contains("--one-directory");

    public bool KeepsFiles => _flags.Contains("--keep");

    /// <summary>Returns null if an option is wrong.</summary>
    public static OutageOptions? Parse(string[] words)
    {
        var options = new OutageOptions();
        options._flags.UnionWith(words.Intersect(KnownFlags));
        bool areKnown = words.Where(static word => !KnownFlags.Contains(word)).Chunk(2).All(options.TrySet);
        return areKnown && options.Brokers is >= 3 and <= MaxBrokers && options.FaultLength > TimeSpan.Zero ? options : null;
    }

    private bool TrySet(string[] option)
    {
        switch (option)
        {
            case ["--program", var file]:
                Program = Path.GetFullPath(file);
                return File.Exists(Program);
            case ["--set", var setting]:
                Settings.Add(setting);
                return true;
            case ["--faults", var list]:
                string[] names = list.Split(',');
                Faults = [.. names.SelectMany(static name => OutageFaults.All.Where(fault => fault.Name == name))];
                return Faults.Count == names.Length;
            default:
                return CampaignOptions.TrySetNumber(_numbers, option);
        }
    }
}
