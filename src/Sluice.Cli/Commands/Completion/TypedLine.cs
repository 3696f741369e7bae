using System.CommandLine;
using System.Text;

namespace Sluice.Cli.Commands.Completion;

/// <summary>A command line up to the cursor. It is usually not valid yet, so it is only walked through and not parsed.</summary>
internal sealed class TypedLine
{
    private readonly Dictionary<string, string> _options = [];

    /// <param name="root">The tree of commands.</param>
    /// <param name="words">The words behind the name of the program. The cursor is at the end of the last one.</param>
    public TypedLine(Command root, string[] words)
    {
        (Command, Word) = (root, words[^1]);
        int arguments = 0;
        Option? waiting = null;
        foreach (string word in words[..^1])
        {
            if (waiting is not null) (_options[waiting.Name], waiting) = (word, null);
            else if (word.StartsWith('-')) waiting = Remember(word.Split('=', 2));
            else if (Command.Subcommands.FirstOrDefault(one => one.Name == word) is { } inner) Command = inner;
            else arguments++;
        }
        if (waiting is null && Word.Split('=', 2) is [['-', '-', ..] name, _] && FindOption(name) is { } joined)
            (waiting, Prefix) = (joined, $"{name}=");
        Expected = waiting ?? (Symbol?)(Word.StartsWith('-') ? null : FindArgument(arguments));
    }

    /// <summary>The innermost command so far.</summary>
    public Command Command { get; }

    /// <summary>The word at the cursor, which may be empty.</summary>
    public string Word { get; }

    /// <summary>The part of <see cref="Word"/> before the value, such as "--topic=".</summary>
    public string Prefix { get; } = "";

    /// <summary>The option or argument whose value is being typed, or null if the word is a command or a flag.</summary>
    public Symbol? Expected { get; }

    /// <summary>Splits a line as shells do. If it ends with a space, the last word is empty.</summary>
    public static string[] Split(string line)
    {
        List<string> words = [];
        var word = new StringBuilder();
        char quote = default;
        for (int i = 0; i < line.Length; i++)
        {
            char c = line[i];
            if (c == '\\' && quote == default && i + 1 < line.Length && !OperatingSystem.IsWindows()) word.Append(line[++i]);
            else if (c is '"' or '\'' && (quote == default || quote == c)) quote = quote == c ? default : c;
            else if (c != ' ' || quote != default) word.Append(c);
            else if (word.Length > 0)
            {
                words.Add(word.ToString());
                word.Clear();
            }
        }
        return [.. words, word.ToString()];
    }

    /// <summary>Returns the value of an option with this long name, or null if the line lacks it. A switch has the empty value.</summary>
    public string? Get(string name) => _options.GetValueOrDefault(name);

    /// <returns>The option, if its value is the next word.</returns>
    private Option? Remember(string[] nameAndValue)
    {
        if (FindOption(nameAndValue[0]) is not { } option) return null;
        _options[option.Name] = nameAndValue.ElementAtOrDefault(1) ?? "";
        return nameAndValue.Length == 1 && option.Arity.MinimumNumberOfValues > 0 ? option : null;
    }

    private Option? FindOption(string name) => Command.Options.FirstOrDefault(one => one.Name == name || one.Aliases.Contains(name));

    private Argument? FindArgument(int index) => Command.Arguments.ElementAtOrDefault(index)
        ?? (Command.Arguments is [.., { Arity.MaximumNumberOfValues: > 1 } repeated] ? repeated : null);
}
