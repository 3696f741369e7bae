using System.Globalization;
using System.Text;

namespace Sluice.Coordination.Groups;

/// <summary>
/// Rewrites a regular expression of RE2 for .NET, in one pass. The result matches the same names of topics. It has at most four characters
/// for each one of the expression, and is not checked here: it may be malformed, or too expensive to use.
/// </summary>
internal sealed class Re2Translation
{
    /// <summary>
    /// Stands for all characters that are not ASCII, which no topic has in its name. If case does not matter, .NET looks at each character
    /// of a large set.
    /// </summary>
    private const char Foreign = 'ª';

    private const int MaxCodePoint = 0x10FFFF;
    private const int MaxOctalDigits = 3;

    private readonly StringBuilder _result = new();
    private bool _isInSet;

    private Re2Translation()
    {
    }

    /// <summary>Returns the expression for .NET, or null if it has an escape that is malformed or not supported.</summary>
    public static string? Of(string expression)
    {
        var translation = new Re2Translation();
        for (int i = 0, length; i < expression.Length; i += length)
        {
            length = translation.AddNext(expression.AsSpan(i));
            if (length == 0) return null;
        }
        return translation._result.ToString();
    }

    /// <summary>
    /// Like the methods that it calls, it translates the beginning of a text, and returns how many characters that were, or 0 if it can't.
    /// </summary>
    private int AddNext(ReadOnlySpan<char> rest) => rest switch
    {
        ['\\', ..] => AddEscape(rest),
        ['[', ..] when !_isInSet => OpenSet(rest),
        ['(', '?', 'P', '<', ..] when !_isInSet => Add("(?<", 4),
        ['(', '?', ..] when !_isInSet => AddFlags(rest),
        _ => AddPlain(rest[0]),
    };

    private int Add(ReadOnlySpan<char> text, int length)
    {
        _result.Append(text);
        return length;
    }

    private int AddPlain(char c)
    {
        if (c == ']') _isInSet = false;
        _result.Append(char.IsAscii(c) ? c : Foreign);
        return 1;
    }

    /// <summary>A ']' at the beginning of a set does not end it.</summary>
    private int OpenSet(ReadOnlySpan<char> rest)
    {
        _isInSet = true;
        int length = rest is [_, '^', ..] ? 2 : 1;
        if (rest[length..] is [']', ..]) length++;
        return Add(rest[..length], length);
    }

    /// <summary>.NET has no flag U. Like s, it doesn't change whether a whole name matches, so s can take its place.</summary>
    private int AddFlags(ReadOnlySpan<char> rest)
    {
        int length = Add("(?", 2);
        for (; rest[length..] is [var flag and ('i' or 'm' or 's' or 'U' or '-'), ..]; length++) _result.Append(flag == 'U' ? 's' : flag);
        return length;
    }

    private int AddEscape(ReadOnlySpan<char> rest) => rest switch
    {
        [_, 'Q', ..] when !_isInSet => AddQuoted(rest),
        [_, 'p' or 'P', '{', ..] when rest.IndexOf('}') is > 0 and var end => AddClass(rest[1], rest[3..end], end + 1),
        [_, 'p' or 'P', _, ..] => AddClass(rest[1], rest[2..3], 3),
        [_, 'x', '{', ..] when rest.IndexOf('}') is > 0 and var end => AddHexadecimal(rest[3..end], end + 1),
        [_, 'x', _, _, ..] => AddHexadecimal(rest[2..4], 4),
        [_, '0', ..] or [_, >= '1' and <= '7', >= '0' and <= '7', ..] => AddOctal(rest),
        [_, var c, ..] when "AbBzdDsSwWafnrtv".Contains(c, StringComparison.Ordinal) => Add(rest[..2], 2),
        [_, var c, ..] when !char.IsAsciiLetterOrDigit(c) => AddLiteral(c, 2),
        _ => 0,
    };

    /// <summary>What follows <c>\Q</c> stands for itself, up to <c>\E</c> or to the end.</summary>
    private int AddQuoted(ReadOnlySpan<char> rest)
    {
        int length = 2;
        while (rest[length..] is [var c, ..] and not ['\\', 'E', ..]) length += AddLiteral(c, 1);
        return Math.Min(length + 2, rest.Length);
    }

    /// <summary>
    /// Both know Unicode's categories, whose names have one or two letters. .NET knows no scripts, and its blocks would be large sets.
    /// </summary>
    private int AddClass(char escape, ReadOnlySpan<char> name, int length)
    {
        bool isNegated = (escape == 'P') != name.StartsWith('^');
        if (name.StartsWith('^')) name = name[1..];
        if (name is "Latin") name = "L";
        if (name is not ([>= 'A' and <= 'Z'] or [>= 'A' and <= 'Z', >= 'a' and <= 'z'])) return 0;
        _result.Append(isNegated ? @"\P{" : @"\p{").Append(name).Append('}');
        return length;
    }

    private int AddHexadecimal(ReadOnlySpan<char> digits, int length) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint code) && code <= MaxCodePoint
            ? AddLiteral((int)code, length)
            : 0;

    private int AddOctal(ReadOnlySpan<char> rest)
    {
        int code = 0;
        int length = 1;
        for (; length <= MaxOctalDigits && rest[length..] is [>= '0' and <= '7', ..]; length++) code = (code * 8) + (rest[length] - '0');
        return AddLiteral(code, length);
    }

    /// <summary>
    /// Adds a character that stands for itself. A backslash before it would not always do: <c>\&lt;</c> begins a reference in .NET.
    /// </summary>
    private int AddLiteral(int code, int length)
    {
        if (code > sbyte.MaxValue) _result.Append(Foreign);
        else if (char.IsAsciiLetter((char)code) || code == '_') _result.Append((char)code);
        else if (code is '.' or '-' && !_isInSet) _result.Append('\\').Append((char)code);
        else _result.Append(CultureInfo.InvariantCulture, $@"\x{code:x2}");
        return length;
    }
}
