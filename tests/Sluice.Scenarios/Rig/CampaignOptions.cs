using System.Globalization;

namespace Sluice.Scenarios.Rig;

/// <summary>The options of a campaign. Each is read once, and those that nobody has read are unknown.</summary>
internal class CampaignOptions(string kind, string[] words)
{
    private readonly List<string> _unread = [.. words];
    private string _freshSeed = "";

    /// <summary>The program of the nodes.</summary>
    public string Program => field ??= File("--program", SluiceProgram.Path);

    public int Seed()
    {
        int fresh = Random.Shared.Next(1_000_000);
        if (!_unread.Contains("--seed")) _freshSeed = $" --seed {fresh}";
        return Number("--seed", fresh);
    }

    public int Port(int usual = ProcessCluster.FirstPort) => Number("--port", usual, least: 1, most: ushort.MaxValue);

    public bool Flag(string name) => _unread.RemoveAll(word => word == name) > 0;

    /// <summary>Returns the values of an option that may be repeated.</summary>
    public string[] All(string name)
    {
        List<string> values = [];
        while (_unread.IndexOf(name) is >= 0 and int at)
        {
            values.Add(_unread.ElementAtOrDefault(at + 1) ?? throw Wrong($"{name} needs a value"));
            _unread.RemoveRange(at, 2);
        }
        return [.. values];
    }

    public string? Text(string name) => All(name).LastOrDefault();

    public int Number(string name, int usual, int least = 0, int most = int.MaxValue)
    {
        if (!int.TryParse(Text(name) ?? $"{usual}", CultureInfo.InvariantCulture, out int number)) throw Wrong($"{name} takes a number");
        if (number < least) throw Wrong($"{name} begins at {least}");
        return number <= most ? number : throw Wrong($"{name} ends at {most}");
    }

    /// <summary>Returns one of the choices, by default the first.</summary>
    public string Choice(string name, params string[] choices) =>
        Choices(name, choices, choices[..1]) is [var one] ? one : throw Wrong($"{name} takes one value");

    /// <summary>Returns a list with commas, by default the usual choices or all.</summary>
    public string[] Choices(string name, string[] choices, string[]? usual = null)
    {
        string[] chosen = Text(name)?.Split(',') ?? usual ?? choices;
        return chosen.All(choices.Contains) ? chosen : throw Wrong($"{name} takes {string.Join(", ", choices)}");
    }

    /// <summary>Returns the full path of a program. The word kafka means Apache Kafka.</summary>
    public string File(string name, string usual) => (Text(name) ?? usual) switch
    {
        "kafka" => ApacheKafka.Launcher,
        var file => Path.Exists(file) ? Path.GetFullPath(file) : throw Wrong($"There is no file {file} for {name}"),
    };

    public RefusalException Wrong(string problem) => new($"{problem}. ./campaign {kind} --help lists the options.");

    /// <summary>Refuses unknown options, and returns the command that repeats the campaign.</summary>
    protected string EndReading()
    {
        if (Program == ApacheKafka.Launcher) Needs.Kafka();
        if (_unread is [var unknown, ..]) throw Wrong($"{unknown} is unknown");
        IEnumerable<string> quoted = words.Select(static word => word.Any(char.IsWhiteSpace) ? $" \"{word}\"" : $" {word}");
        return $"./campaign {kind}{string.Concat(quoted)}{_freshSeed}";
    }
}
