using System.Text;
using System.Text.RegularExpressions;

namespace Sluice.Cli.Support.Terminals;

/// <summary>Passes text on to a terminal, with escapes in place of all control characters but tabs and line ends.</summary>
internal sealed partial class EscapingWriter(TextWriter terminal) : TextWriter(terminal.FormatProvider)
{
    public override Encoding Encoding => terminal.Encoding;

    public static string Escape(string text) => Control().Replace(text, static match => HumanText.Escape(match.Value));

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => terminal.Write(Escape(value ?? ""));

    /// <summary>A line stays one write, so that those of several threads don't mix.</summary>
    public override void WriteLine(string? value) => terminal.WriteLine(Escape(value ?? ""));

    public override void Flush() => terminal.Flush();

    [GeneratedRegex(@"[\p{Cc}-[\t\n\r]]|\r(?!\n)")]
    private static partial Regex Control();
}
