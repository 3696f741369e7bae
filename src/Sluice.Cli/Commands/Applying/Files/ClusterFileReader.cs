using Sluice.Cli.Commands.Applying.Planning;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Reads any number of files, each with any number of documents, and joins them.</summary>
internal sealed class ClusterFileReader(ReadingNotes notes)
{
    private static readonly string[] Keys = ["settings", "topics", "ignore-topics", "acls", "quotas"];

    private readonly List<ClusterFile> _parts = [];
    private readonly StrimziResources _strimzi = new(notes);

    public void Add(string file, string text)
    {
        try
        {
            if (YamlTree.Parse(file, text, notes, document => notes.Try(() => AddDocument(document))) == 0)
                notes.LeaveOut(new Place(file, 1), "The file is empty. Fill it or remove it.", mayList: Sections.All);
        }
        catch (FileProblemException e)
        {
            notes.Refuse(e.Problem.Place, OtherTools.RecognizeTemplate(text) ?? e.Message + FindNoBreakSpace(text));
        }
    }

    /// <summary>Returns what all files ask for, which is incomplete if there are problems.</summary>
    public ClusterFile Join() => new()
    {
        Settings = RefuseRepeats(Gather(static part => part.Settings), static one => one.Name, static one => one.Place),
        Topics = RefuseRepeats(Gather(static part => part.Topics), static one => $"The topic \"{one.Name}\"", static one => one.Place),
        IgnoredTopics = Gather(static part => part.IgnoredTopics) ?? [],
        Acls = Gather(static part => part.Acls),
        Quotas = RefuseRepeats(Gather(static part => part.Quotas), static one => $"{one.Name} of {one.Clients}", static one => one.Place),
        Clusters = [.. _parts.SelectMany(static part => part.Clusters).Distinct()],
    };

    /// <summary>Nobody can see one, and the parser only stumbles over it in a later line.</summary>
    private static string FindNoBreakSpace(string text) => text.IndexOf('\u00A0', StringComparison.Ordinal) is >= 0 and int index
        ? $" Line {text.AsSpan(0, index).Count('\n') + 1} has a no-break space, which may be the cause."
        : "";

    private void AddDocument(YamlValue root)
    {
        if (OtherTools.Recognize(root) is { } foreign) throw root.Refuse(foreign);
        if (root["kind"]?.Text is "List" or "KafkaTopicList" or "KafkaUserList")
        {
            foreach (YamlValue item in root.Require("items").AsList()) notes.Try(() => AddDocument(item));
        }
        else _parts.Add((root["kind"] ?? root["apiVersion"]) is null ? ReadSections(root) : _strimzi.Read(root));
    }

    private ClusterFile ReadSections(YamlValue root)
    {
        // As in compose files, keys that begin with x- are a place for anchors.
        YamlValue[] sections = [.. root.AsMapping().Where(static entry => !entry.Name.StartsWith("x-", StringComparison.Ordinal))];
        if (sections.Length == 0) throw root.Refuse($"The file has none of these sections: {string.Join(", ", Keys)}.");
        notes.Problems.AddRange(from section in sections where !Keys.Contains(section.Name) select section.RefuseKey(Keys).Problem);
        return new ClusterFile
        {
            Settings = ReadSection(root["settings"], Sections.Settings, "{}", section => TopicEntry.ReadSettings(section, notes)),
            Topics = ReadSection(root["topics"], Sections.Topics, "{}", section => TopicEntry.ReadAll(section, notes)),
            IgnoredTopics = ReadSection(root["ignore-topics"], Sections.Topics, "[]", ReadPatterns) ?? [],
            Acls = ReadSection(root["acls"], Sections.Acls, "[]", section => ReadList(section, AclEntry.Read)),
            Quotas = ReadSection(root["quotas"], Sections.Quotas, "[]", section => ReadList(section, QuotaEntry.Read)),
        };
    }

    /// <summary>A heading alone may be all that is left of a file that was cut off, so it doesn't mean "none".</summary>
    private List<T>? ReadSection<T>(YamlValue? section, Sections kind, string none, Func<YamlValue, List<T>> read)
    {
        if (section is not { IsNull: true }) return notes.Read(section, read);
        notes.LeaveOut(section.Place, $"{section.Name} has nothing below it. Write {none} for none.", mayList: kind);
        return null;
    }

    private List<T> ReadList<T>(YamlValue section, Func<YamlValue, ReadingNotes, IEnumerable<T>> read) =>
        [.. notes.ReadEach(section.AsList(), entry => read(entry, notes)).SelectMany(static some => some)];

    private List<string> ReadPatterns(YamlValue section) => notes.ReadEach(section.AsList(), ReadPattern);

    /// <summary>A regular expression would match nothing, and the topics that it should protect would be pruned.</summary>
    private static string ReadPattern(YamlValue pattern) => NewTopic.FindNameProblem(pattern.AsName().Replace('*', 'x')) is null
        ? pattern.AsName()
        : throw pattern.Refuse($"\"{pattern.Text}\" matches no topic. Write a name, in which * stands for any characters.");

    private T[]? Gather<T>(Func<ClusterFile, IReadOnlyList<T>?> section) =>
        _parts.Exists(part => section(part) is not null) ? [.. _parts.SelectMany(part => section(part) ?? [])] : null;

    /// <summary>No file wins over another, so their order never matters.</summary>
    private T[]? RefuseRepeats<T>(T[]? entries, Func<T, string> describe, Func<T, Place> placeOf)
    {
        if (entries is null) return null;
        notes.Problems.AddRange(
            from places in entries.GroupBy(describe, placeOf)
            from again in places.Skip(1)
            select new FileProblem(again, $"{places.Key} is also in {places.First().DescribeFrom(again)}. Keep one."));
        return [.. entries.DistinctBy(describe)];
    }
}
