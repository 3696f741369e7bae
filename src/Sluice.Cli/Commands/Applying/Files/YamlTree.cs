using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>
/// Makes <see cref="YamlValue"/>s from the events of YamlDotNet's parser, with anchors and merge keys. An alias shares the value of its
/// anchor, so nested aliases don't multiply.
/// </summary>
internal sealed class YamlTree
{
    private const int MaxDepth = 32;
    private const string MergeKey = "<<";

    private readonly Scanner _scanner;
    private readonly Parser _parser;
    private readonly Dictionary<AnchorName, YamlValue> _anchors = [];

    private YamlTree(TextReader text)
    {
        _scanner = new Scanner(text);
        _parser = new Parser(_scanner);
    }

    private int Line => (int)(_parser.Current?.Start.Line ?? 1);

    /// <exception cref="FileProblemException">The text is not one YAML document.</exception>
    public static YamlValue Parse(string text)
    {
        // The parser takes a zero for the end, and the rest of the file would be missing without a word.
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and int zero)
            throw new FileProblemException(text.AsSpan(0, zero).Count('\n') + 1, "This is no text: it has a zero byte.");
        using var reader = new StringReader(text);
        var tree = new YamlTree(reader);
        try
        {
            return tree.ReadDocument();
        }
        catch (YamlException e)
        {
            // Some errors, such as that for a tab, have no position of their own.
            Mark place = e.End.Index > 0 ? e.End : tree._scanner.CurrentPosition;
            throw new FileProblemException(
                (int)place.Line, $"This is not valid YAML. {e.Message} Indent with spaces, and put values such as \"*\" in quotes.");
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or EndOfStreamException)
        {
            throw new FileProblemException(tree.Line, "This is not valid YAML. Look for an open bracket or quote from here on.");
        }
    }

    private YamlValue ReadDocument()
    {
        YamlValue? root = null;
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            YamlValue document = Read("The file", depth: 0);
            _parser.Consume<DocumentEnd>();
            if (document.IsNull) continue;
            if (root is not null) throw document.Refuse("A second document begins here. Join the two, or apply them as two files.");
            root = document;
        }
        return root ?? throw new FileProblemException(1, "The file is empty. 'sluice apply --export' writes one to begin with.");
    }

    private YamlValue Read(string name, int depth)
    {
        ParsingEvent start = _parser.Consume<ParsingEvent>();
        var value = new YamlValue((int)start.Start.Line) { Name = name };
        if (depth > MaxDepth) throw value.Refuse($"This is nested more than {MaxDepth} levels deep.");
        if (start is AnchorAlias alias)
        {
            return _anchors.TryGetValue(alias.Value, out YamlValue? anchored)
                ? anchored with { Name = name, Line = value.Line }
                : throw value.Refuse($"There is no anchor &{alias.Value} above. Put a value that begins with * in quotes.");
        }

        if (start is not NodeEvent node) throw value.Refuse("This is not valid YAML. A value is missing.");
        if (!node.Tag.IsEmpty && node.Tag.Value != "tag:yaml.org,2002:str") throw value.Refuse($"The tag {node.Tag} is not supported.");
        if (node is Scalar { Style: ScalarStyle.Plain } plain && plain.Value.Contains('\u00A0', StringComparison.Ordinal))
            throw value.Refuse("This has a no-break space, perhaps from a web page. Replace it with an ordinary one.");
        value = node switch
        {
            Scalar { Style: ScalarStyle.Plain, Tag.IsEmpty: true, Value: "" or "~" or "null" or "Null" or "NULL" } => value,
            Scalar scalar => value with { Text = scalar.Value },
            SequenceStart => value with { Items = ReadItems(name, depth + 1) },
            _ => value with { Entries = ReadEntries(depth + 1) },
        };
        if (!node.Anchor.IsEmpty) _anchors[node.Anchor] = value;
        return value;
    }

    private List<YamlValue> ReadItems(string name, int depth)
    {
        List<YamlValue> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _)) items.Add(Read($"An entry of {name}", depth));
        return items;
    }

    private OrderedDictionary<string, YamlValue> ReadEntries(int depth)
    {
        OrderedDictionary<string, YamlValue> entries = [];
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            YamlValue key = Read("A key", depth);
            string name = key.AsText();
            if (entries.TryGetValue(name, out YamlValue? first)) throw key.Refuse($"\"{name}\" is also in line {first.Line}. Keep one.");
            entries[name] = Read(name, depth) with { Line = key.Line };
        }

        if (!entries.Remove(MergeKey, out YamlValue? merged)) return entries;
        foreach (YamlValue entry in merged.AsOneOrMore().SelectMany(static source => source.AsMapping())) entries.TryAdd(entry.Name, entry);
        return entries;
    }
}
