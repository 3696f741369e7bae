using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Sluice.Cli.Tools.Groups;

/// <summary>
/// The file of <c>--export</c> and <c>--from-file</c>. Its lines are <c>group,topic,partition,offset</c>, and the group may be missing if
/// only one is reset. A name may be in double quotes, within which a quote is written twice.
/// </summary>
internal static partial class ResetCsv
{
    /// <summary>Kafka's tool puts longer names in quotes, whatever they contain.</summary>
    private const int MaxPlainLength = 24;

    public static string Format(IEnumerable<GroupOffset> offsets, bool hasGroups) => string.Concat(
        from one in offsets
        select $"{(hasGroups ? $"{Quote(one.Group)}," : "")}{Quote(one.Partition.Topic)},{one.Partition.Partition},{one.Offset}\n");

    /// <inheritdoc cref="Parse"/>
    public static GroupOffset[] Read(string path, string? onlyGroup) => Path.Exists(path)
        ? Parse(Encoding.UTF8.GetString(InputFile.ReadAllBytes(path)), onlyGroup)
        : throw new CommandFailedException($"java.io.IOException: Unable to read file {path}");

    /// <summary>Returns the lines. Those without a group belong to <c>onlyGroup</c>, and are wrong if that is null.</summary>
    public static GroupOffset[] Parse(string text, string? onlyGroup) =>
    [
        .. from line in text.Split('\n').Index()
           where !string.IsNullOrWhiteSpace(line.Item)
           select ParseLine(line.Item.TrimEnd('\r'), onlyGroup) ?? throw new CommandFailedException(
               $"line {line.Index + 1} of the file, which is not {(onlyGroup is null ? "group," : "")}topic,partition,offset: {line.Item}"),
    ];

    private static GroupOffset? ParseLine(string line, string? onlyGroup)
    {
        GroupCollection fields = Line().Match(line).Groups;
        string? group = fields["group"].Success ? Unquote(fields["group"].Value) : onlyGroup;
        return group is not null
            && int.TryParse(fields["partition"].ValueSpan.Trim('"'), CultureInfo.InvariantCulture, out int partition)
            && long.TryParse(fields["offset"].ValueSpan.Trim('"'), CultureInfo.InvariantCulture, out long offset)
            ? new GroupOffset(group, new TopicPartition(Unquote(fields["topic"].Value), partition), offset)
            : null;
    }

    private static string Quote(string name) => name.Length > MaxPlainLength || name.AsSpan().ContainsAnyInRange('\0', ',')
        ? $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
        : name;

    private static string Unquote(string field) =>
        field is ['"', .. string name, '"'] ? name.Replace("\"\"", "\"", StringComparison.Ordinal) : field;

    [GeneratedRegex("""^(?:(?<group>"(?:[^"]|"")*"|[^,"]*),)?(?<topic>[^,]+),(?<partition>[^,]+),(?<offset>[^,]+),?\z""")]
    private static partial Regex Line();
}
