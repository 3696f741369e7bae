using System.Text;

namespace Sluice.OperationsTests.References;

/// <summary>A generated page. Its code is indented, because the tests of the documents would run a fenced block.</summary>
internal sealed class Markdown(string title, string source)
{
    private readonly StringBuilder _text = new($"# {title}\n\n<!-- ReferenceTests generates this page from {source}. Don't edit it. -->\n");

    public static string Code(string? text) => string.IsNullOrEmpty(text) ? "" : $"`{text}`";

    public void Add(string paragraph) => _text.Append('\n').Append(paragraph).Append('\n');

    public void AddCode(string code) => Add(string.Join('\n', code.TrimEnd().Split('\n').Select(static line => $"    {line}".TrimEnd())));

    public void AddTable(string[] headings, IEnumerable<string?[]> rows) =>
        Add(string.Join('\n', [FormatRow(headings), $"|{string.Concat(headings.Select(static _ => "---|"))}", .. rows.Select(FormatRow)]));

    public override string ToString() => _text.ToString().ReplaceLineEndings("\n");

    private static string FormatRow(string?[] cells) =>
        $"| {string.Join(" | ", cells.Select(static cell => cell?.Replace("|", "\\|", StringComparison.Ordinal)))} |";
}
