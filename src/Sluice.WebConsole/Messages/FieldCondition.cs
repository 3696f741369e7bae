using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Sluice.WebConsole.Messages;

/// <summary>
/// A condition for a field of JSON, such as <c>customer.city = Köln</c> or <c>total &gt; 10</c>. A path alone asks whether the field
/// exists. The field is that of the value, or that of the key if the value has none.
/// </summary>
internal sealed partial class FieldCondition
{
    private const int MaxLength = 500;
    private const int MaxConditions = 8;
    private const string Quoted = """(?>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')""";

    private readonly FieldPath _path;
    private readonly string _operator;
    private readonly byte[] _wanted;
    private readonly bool _wantsNumber;
    private readonly TextSearch? _part;

    private FieldCondition(string path, string comparison, string wanted)
    {
        _path = new FieldPath(Unquote(path), Test);
        _operator = comparison;
        _wanted = Encoding.UTF8.GetBytes(Unquote(wanted));
        _wantsNumber = !IsQuoted(wanted) && JsonNumber.TryRead(_wanted, out _);
        if (comparison == "~") _part = new TextSearch(Unquote(wanted));
    }

    [GeneratedRegex(
        $"""\G(?<path>{Quoted}|(?>[^\s"'=!<>~:]+))"""
        + $"""(?:\s*(?<operator>[=!<>]=|[=<>~])\s*(?<wanted>{Quoted}|(?>[^\s"'=!<>~]\S*)))?"""
        + @"(?:\s+(?:and|AND|&&)\s+|\z)")]
    private static partial Regex Syntax { get; }

    /// <summary>Reads conditions that have <c>and</c> between them.</summary>
    public static FieldCondition[] Parse(string text)
    {
        if (text.Length > MaxLength) throw new ProblemException(400, $"The conditions are too long. Use at most {MaxLength} characters.");
        text = text.Trim();
        MatchCollection found = Syntax.Matches(text);
        if (found.Sum(static one => one.Length) is int read && read < text.Length)
        {
            throw new ProblemException(400, $"\"{text[read..]}\" is no condition for fields. Write a name, one of = != < <= > >= ~, and "
                + "a value, with \"and\" before the next condition. Put quotes around text that has spaces.");
        }
        if (found.Count > MaxConditions) throw new ProblemException(400, $"Use at most {MaxConditions} conditions for fields.");
        return [.. found.Select(static one => one.Groups).Select(static parts =>
            new FieldCondition(parts["path"].Value, parts["operator"].Value, parts["wanted"].Value))];
    }

    public bool Matches(Content content) =>
        (_path.Test(content.Value) ?? _path.Test(content.Key)) is { } passes && passes != (_operator == "!=");

    private static bool IsQuoted(string text) => text is ['"' or '\'', ..];

    private static string Unquote(string text) => IsQuoted(text)
        ? string.Join('\\', text[1..^1].Split(@"\\").Select(part => part.Replace($"\\{text[0]}", text[..1], StringComparison.Ordinal)))
        : text;

    /// <summary>For <c>!=</c> this tests equality, because no element of an array may be equal.</summary>
    private bool Test(JsonTokenType type, ReadOnlySpan<byte> text) => _operator switch
    {
        "" => true,
        _ when type is JsonTokenType.StartObject or JsonTokenType.StartArray => false,
        "~" => _part!.IsIn(text),
        "<" => Compare(type, text) < 0,
        "<=" => Compare(type, text) <= 0,
        ">" => Compare(type, text) > 0,
        ">=" => Compare(type, text) >= 0,
        _ => type == JsonTokenType.Number && _wantsNumber ? Compare(type, text) == 0 : text.SequenceEqual(_wanted),
    };

    /// <summary>Amounts and long ids are often sent as strings, so those count as numbers too. Returns null if there is no order.</summary>
    private int? Compare(JsonTokenType type, ReadOnlySpan<byte> text)
    {
        if (!_wantsNumber) return type == JsonTokenType.String ? text.SequenceCompareTo(_wanted) : null;
        return JsonNumber.TryRead(text, out JsonNumber found) && JsonNumber.TryRead(_wanted, out JsonNumber wanted)
            ? found.CompareTo(wanted)
            : null;
    }
}
