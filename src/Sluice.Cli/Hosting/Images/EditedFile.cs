using System.Text;
using Sluice.Base.Text;
using Sluice.Server.Settings;

namespace Sluice.Cli.Hosting.Images;

/// <summary>
/// A marked file, which scripts may edit. Before its line <see cref="End"/>, it has what they expect to find: the settings of Kafka's
/// sample files, and those of the variables once they are shown. Only what differs from that counts, and all that comes behind.
/// </summary>
internal sealed class EditedFile(IContainer container, string path, byte[] content)
{
    /// <summary>A copy of <c>deploy/image/sample.properties</c> that nobody edits.</summary>
    public const string Sample = "/opt/kafka/.sample";

    private const string End = "# End of the sample.";

    private readonly string[] _lines = Split(content);
    private readonly string[] _sample = Split(container.ReadFile(Sample));
    private readonly string[] _shown = Split(container.ReadFile(ShownPath(path)));

    /// <summary>The settings that say where the other nodes are. Each version of Kafka's sample has one of them.</summary>
    public static string[] Meetings { get; } =
        ["controller.quorum.voters", "controller.quorum.bootstrap.servers", SeveralBrokers.ZooKeeper];

    /// <summary>The settings that were shown, and whose lines a script has deleted or made comments.</summary>
    public IEnumerable<string> Removed => NamesOf(_shown).Except(NamesOf(_lines));

    /// <summary>Returns the file that has the lines which <see cref="Show"/> has put into another.</summary>
    public static string ShownPath(string path) => $"{path}.shown";

    public IEnumerable<RawSetting> ReadChanges()
    {
        int end = Array.IndexOf(_lines, End);
        List<string> untouched = [.. _sample.Except(SampleLinesOf(_shown)), .. _shown];
        string[] changed = [.. _lines.Select((line, at) => at < end && untouched.Remove(line) ? "" : line)];

        // Replacing "localhost" changes all the meetings. The one that names the most servers was meant.
        IEnumerable<RawSetting> bystanders = Parse(changed.Take(end)).Where(static setting => Meetings.Contains(setting.Name))
            .OrderByDescending(static setting => setting.Value.AsSpan().Count(','))
            .ThenBy(static setting => Array.IndexOf(Meetings, setting.Name)).Skip(1);
        return Parse(changed).Except(bystanders);
    }

    /// <summary>Returns the file with these settings in place of the sample's, and their lines alone.</summary>
    public (byte[] Content, byte[] Shown) Show(IEnumerable<RawSetting> settings)
    {
        string[] shown = [.. settings.Select(static setting => $"{setting.Name}={string.Concat(setting.Value.Select(Escape))}")];
        int end = Array.IndexOf(_lines, End);
        List<string> replaced = [.. SampleLinesOf(shown)];
        IEnumerable<string> rest = _lines.Where((line, at) => at > 0 && !(at < end && replaced.Remove(line)));
        return (Join([_lines[0], .. shown, .. end < 0 ? rest.Prepend(End) : rest]), Join(shown));
    }

    /// <summary>Java's own writer also escapes colons, which no script expects.</summary>
    private static string Escape(char letter) => letter is < ' ' or > '~' or '\\' ? $"\\u{(int)letter:x4}" : letter.ToString();

    private IEnumerable<string> SampleLinesOf(string[] lines)
    {
        HashSet<string> names = [.. NamesOf(lines)];
        return _sample.Where(line => names.Contains(line.TrimStart('#').Split('=')[0]));
    }

    private RawSetting[] Parse(IEnumerable<string> lines) => [.. ServerProperties.FromFile(Join(lines), path).All];

    private static IEnumerable<string> NamesOf(string[] lines) => JavaProperties.Parse(Join(lines)).Select(static line => line.Key);

    private static string[] Split(byte[]? text) => text is null ? [] : Encoding.Latin1.GetString(text).Split('\n');

    private static byte[] Join(IEnumerable<string> lines) => Encoding.Latin1.GetBytes(string.Join('\n', lines));
}
