namespace Sluice.Scenarios.Scale;

/// <summary>The options of <c>./campaign scale</c>. Each size is the larger of the two at which its cell runs.</summary>
internal sealed class ScaleOptions
{
    private static readonly string[] AllCells = ["idle", "storm", "commands", "leaders", "zone", "compaction"];

    private readonly Dictionary<string, int> _numbers = new()
    {
        ["--brokers"] = 200,
        ["--partitions"] = 1_000_000,
        ["--kafka-partitions"] = int.MaxValue,
        ["--topics"] = 10_000,
        ["--groups"] = 10_000,
        ["--clients"] = 500,
        ["--logs"] = 2_000,
        ["--seconds"] = 180,
        ["--hold"] = 0,
    };

    public string Program { get; private set; } = SluiceProgram.Path;

    public string[] Cells { get; private set; } = AllCells;

    /// <summary>More settings of all nodes.</summary>
    public List<string> Settings { get; } = [];

    public bool RunsSluice { get; private set; } = true;

    public bool RunsKafka { get; private set; }

    public bool KeepsFiles { get; private set; }

    /// <summary>By what the sizes are divided, for one run of a cell after the other.</summary>
    public int[] Divisors { get; private set; } = [10, 1];

    public int Brokers => _numbers["--brokers"];

    public int Partitions => _numbers["--partitions"];

    /// <summary>Apache Kafka leaves out the cells with more partitions.</summary>
    public int KafkaPartitions => Math.Min(Partitions, _numbers["--kafka-partitions"]);

    public int Topics => Math.Min(_numbers["--topics"], Partitions / ScaleCluster.SmallTopic);

    public int Groups => _numbers["--groups"];

    public int Clients => _numbers["--clients"];

    public int Logs => _numbers["--logs"];

    /// <summary>The limit of each wait.</summary>
    public TimeSpan Patience => TimeSpan.FromSeconds(_numbers["--seconds"]);

    public TimeSpan Hold => TimeSpan.FromSeconds(_numbers["--hold"]);

    /// <summary>Returns null if an option is wrong.</summary>
    public static ScaleOptions? Parse(string[] words)
    {
        var options = new ScaleOptions();
        if (!words.Where(word => !options.TrySetFlag(word)).Chunk(2).All(options.TrySet)) return null;
        bool hasTenths = options is { Brokers: >= 10, Topics: >= 10, Groups: >= 10, Logs: >= 10, Clients: > 0 };
        return hasTenths ? options : null;
    }

    private bool TrySetFlag(string word)
    {
        if (word == "--kafka") RunsKafka = true;
        else if (word == "--only-kafka") (RunsKafka, RunsSluice) = (true, false);
        else if (word == "--one-size") Divisors = [1];
        else if (word == "--keep") KeepsFiles = true;
        else return false;
        return true;
    }

    private bool TrySet(string[] option)
    {
        if (option is ["--program", var file] && File.Exists(file)) Program = Path.GetFullPath(file);
        else if (option is ["--cells", var cells] && cells.Split(',').All(AllCells.Contains)) Cells = cells.Split(',');
        else if (option is ["--set", var setting]) Settings.Add(setting);
        else return CampaignOptions.TrySetNumber(_numbers, option);
        return true;
    }
}
