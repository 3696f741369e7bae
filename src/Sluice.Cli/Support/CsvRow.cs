using System.Text.RegularExpressions;

namespace Sluice.Cli.Support;

/// <summary>
/// A row of CSV as spreadsheets and PowerShell save it. A cell may be in double quotes, within which a quote is written twice. Commas,
/// semicolons or tabs separate the cells: whichever the first row has most of.
/// </summary>
/// <param name="Line">The number of its line. The first is 1.</param>
/// <param name="Text">The line as it is written.</param>
/// <param name="Cells">The cells, without quotes and the spaces around them, and without empty ones at the end.</param>
internal sealed partial record CsvRow(int Line, string Text, string[] Cells)
{
    /// <summary>Returns the rows that have something in them. The notes that Excel and PowerShell put before them are no rows.</summary>
    public static IEnumerable<CsvRow> ParseAll(string text)
    {
        char? separator = null;
        foreach ((int index, string line) in text.Split(["\r\n", "\n", "\r"], StringSplitOptions.None).Index())
        {
            if (Blank().IsMatch(line) || (separator is null && Note().IsMatch(line))) continue;
            separator ??= ",;\t".MaxBy(candidate => Split(line, candidate).Length);
            yield return new CsvRow(index + 1, line, Split(line, separator.Value));
        }
    }

    private static string[] Split(string line, char separator)
    {
        List<string> cells = [];
        bool isQuoted = false;
        for (int i = 0, start = 0; i <= line.Length; i++)
        {
            if (i < line.Length && line[i] == '"') isQuoted = !isQuoted;
            if (i < line.Length && (isQuoted || line[i] != separator)) continue;
            cells.Add(Unquote(line[start..i].Trim()));
            start = i + 1;
        }
        return [.. cells.Take(cells.FindLastIndex(static cell => cell.Length > 0) + 1)];
    }

    private static string Unquote(string cell) =>
        cell is ['"', .. string inner, '"'] ? inner.Replace("\"\"", "\"", StringComparison.Ordinal) : cell;

    [GeneratedRegex("""^[\s,;"]*\z""")]
    private static partial Regex Blank();

    [GeneratedRegex("""^(?:"?sep=."?|#TYPE [\w.]+)\z""")]
    private static partial Regex Note();
}
