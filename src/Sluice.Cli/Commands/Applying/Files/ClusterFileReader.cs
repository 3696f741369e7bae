using System.Globalization;
using Sluice.Inspection;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Reads the format of docs/tools/apply.md. It goes on after a wrong entry, so that one run names all of them.</summary>
internal sealed class ClusterFileReader(List<FileProblem> problems)
{
    private static readonly string[] Sections = ["settings", "topics", "ignore-topics", "acls", "quotas"];

    /// <summary>Returns the file, which is incomplete if problems were added.</summary>
    public ClusterFile Read(string text) => ReadEach([text], all => ReadRoot(YamlTree.Parse(all))) is [var file] ? file : new();

    private ClusterFile ReadRoot(YamlValue root)
    {
        // As in compose files, keys that begin with x- are a place for anchors.
        YamlValue[] sections = [.. root.AsMapping().Where(static entry => !entry.Name.StartsWith("x-", StringComparison.Ordinal))];
        if (sections.Length == 0) throw root.Refuse($"The file has none of these sections: {string.Join(", ", Sections)}.");
        problems.AddRange(from section in sections where !Sections.Contains(section.Name) select section.RefuseKey(Sections).Problem);
        return new ClusterFile
        {
            Settings = root["settings"] is { } settings ? ReadEach(settings.AsMapping(), ReadSetting) : null,
            Topics = root["topics"] is { } topics ? ReadEach(topics.AsMapping(), ReadTopic) : null,
            IgnoredTopics = ReadEach(root["ignore-topics"]?.AsList() ?? [], ReadPattern),
            Acls = root["acls"] is { } acls ? [.. ReadEach(acls.AsList(), AclEntry.Read).SelectMany(static rules => rules)] : null,
            Quotas = root["quotas"] is { } quotas ? ReadQuotas(quotas) : null,
        };
    }

    private ClusterFile.Topic ReadTopic(YamlValue topic)
    {
        if (NewTopic.FindNameProblem(topic.Name) is { } problem) throw topic.Refuse($"No topic can be called \"{topic.Name}\": {problem}");
        topic.AllowKeys("partitions", "replicas", "settings");
        return new(
            topic.Line, topic.Name, ReadCount(topic["partitions"], int.MaxValue), ReadCount(topic["replicas"], short.MaxValue),
            ReadEach(topic["settings"]?.AsMapping() ?? [], ReadSetting));
    }

    /// <summary>A regular expression would match nothing, and the topics that it should protect would be pruned.</summary>
    private static string ReadPattern(YamlValue pattern) => NewTopic.FindNameProblem(pattern.AsName().Replace('*', 'x')) is null
        ? pattern.AsName()
        : throw pattern.Refuse($"\"{pattern.Text}\" matches no topic. Write a name, in which * stands for any characters.");

    private static ClusterFile.Count? ReadCount(YamlValue? value, int most)
    {
        if (value is null) return null;
        return int.TryParse(value.AsText(), NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count >= 1 && count <= most
            ? new(value.Line, count)
            : throw value.Refuse($"{value.Name} can't be \"{value.Text}\". Write a whole number of at least 1, or leave it out.");
    }

    private static ClusterFile.Setting ReadSetting(YamlValue setting)
    {
        string text = setting.Items is { } items ? string.Join(',', items.Select(static item => item.AsText())) : setting.AsText();
        return new(setting.Line, setting.Name, UnitText.RemoveUnit(setting.Name, text, setting.Refuse));
    }

    private List<ClusterFile.Quota> ReadQuotas(YamlValue section)
    {
        List<ClusterFile.Quota> quotas = [.. ReadEach(section.AsList(), QuotaEntry.Read).SelectMany(static limits => limits)];
        problems.AddRange(
            from same in quotas.GroupBy(static quota => (quota.Clients, quota.Name))
            from again in same.Skip(1)
            select new FileProblem(again.Line, $"{again.Name} of {again.Clients} is also in line {same.First().Line}. Keep one."));
        return quotas;
    }

    private List<TResult> ReadEach<TEntry, TResult>(IEnumerable<TEntry> entries, Func<TEntry, TResult> read)
    {
        List<TResult> results = [];
        foreach (TEntry entry in entries)
        {
            try
            {
                results.Add(read(entry));
            }
            catch (FileProblemException e)
            {
                problems.Add(e.Problem);
            }
        }
        return results;
    }
}
