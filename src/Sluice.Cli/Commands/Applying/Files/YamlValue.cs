using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>A text, a list, a mapping or nothing, with its line. Texts stay as they are written: a topic may be called no or 007.</summary>
internal sealed record YamlValue(Place Place)
{
    /// <summary>The key above the value, for messages.</summary>
    public string Name { get; init; } = "The file";

    public string? Text { get; init; }

    public IReadOnlyList<YamlValue>? Items { get; init; }

    public IReadOnlyDictionary<string, YamlValue>? Entries { get; init; }

    public bool IsNull => Text is null && Items is null && Entries is null;

    public YamlValue? this[string key] => Entries?.GetValueOrDefault(key);

    public FileProblemException Refuse(string message) => new(Place, message);

    public string AsText() => Text ?? throw Refuse(IsNull ? $"{Name} has no value." : $"{Name} takes a single value.");

    public string AsName() => AsText() is { Length: > 0 } name ? name : throw Refuse($"{Name} is empty.");

    public bool AsBoolean() => bool.TryParse(AsText(), out bool value) ? value : throw Refuse($"{Name} takes true or false.");

    public IReadOnlyList<YamlValue> AsList() =>
        Items ?? throw Refuse($"{Name} takes a list, whose entries begin with \"- \". Write [] for none.");

    public IReadOnlyList<YamlValue> AsOneOrMore() => Items is [] ? throw Refuse($"{Name} is empty.") : Items ?? [this];

    /// <summary>A key with nothing below it, or only comments, has no entries.</summary>
    public IEnumerable<YamlValue> AsMapping() =>
        IsNull ? [] : Entries?.Values ?? throw Refuse($"{Name} takes lines of the form \"name: value\". Write {{}} for none.");

    public string AsOneOf(params string[] words) => words.Contains(AsText())
        ? AsText()
        : throw Refuse($"{Name} can't be \"{Text}\". Write one of these: {string.Join(", ", words)}.");

    /// <summary>Returns null also for a key without a value.</summary>
    public YamlValue? Find(string key) => this[key] is { IsNull: false } value ? value : null;

    public YamlValue Require(string key) => Find(key) ?? throw Refuse($"{Name} needs {key}.");

    public FileProblemException RefuseKey(string[] keys) =>
        Refuse($"\"{Name}\" is unknown here.{HumanText.Suggest(Name, keys)} The keys are: {string.Join(", ", keys)}.");
}
