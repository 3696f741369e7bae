using System.Text;

namespace Sluice.Cli.Support.Terminals.Tables;

/// <summary>Formats a <see cref="Table"/> for people. Nothing is cut off, so that names can be copied.</summary>
internal static class AlignedRows
{
    private const string Gap = "  ";

    /// <summary>Returns a line of headings and a line for each row, or nothing if there are no rows. Numbers stand on the right.</summary>
    public static IEnumerable<string> Format(Table table, Colors colors)
    {
        if (table.Rows.Count == 0) return [];
        Cell[] headings = [.. table.Columns.Select(static name => ((Cell)ToWords(name).ToUpperInvariant()) with { Tint = Tint.Bold })];
        Cell[][] rows = [headings, .. table.Rows];
        StringBuilder[] lines = [.. rows.Select(static _ => new StringBuilder())];
        for (int column = 0; column < table.Columns.Count; column++)
        {
            string[] texts = [.. rows.Select(row => row[column].FormatForPeople())];
            int width = texts.Max(static text => TextWidth.Measure(text));
            bool isNumber = rows.Any(row => row[column].Value is long or double);
            for (int i = 0; i < rows.Length; i++)
            {
                int padding = width - TextWidth.Measure(texts[i]);
                lines[i].Append(' ', isNumber ? padding : 0).Append(colors.Paint(texts[i], rows[i][column].Tint));
                lines[i].Append(' ', isNumber ? 0 : padding).Append(Gap);
            }
        }
        return lines.Select(static line => line.ToString().TrimEnd());
    }

    /// <summary>Returns a line for each simple detail, and then the inner tables that have rows.</summary>
    public static IEnumerable<string> FormatDetails(Table table, Colors colors)
    {
        (string Name, Cell Cell)[] details = [.. table.Columns.Select(ToWords).Zip(table.Rows[0])];
        int width = details.Max(static detail => detail.Cell.Value is Table ? 0 : detail.Name.Length);
        foreach ((string name, Cell cell) in details.Where(static detail => detail.Cell.Value is not Table))
            yield return colors.Paint(name.PadRight(width), Tint.Bold) + Gap + colors.Paint(cell.FormatForPeople(), cell.Tint);
        foreach ((string name, Cell cell) in details)
        {
            if (cell.Value is not Table { Rows.Count: > 0 } inner) continue;
            yield return "";
            yield return colors.Paint(name, Tint.Bold);
            foreach (string line in Format(inner, colors)) yield return Gap + line;
        }
    }

    /// <summary>Turns "replicationFactor" into "replication factor", and "sizeBytes" into "size", because the values have units.</summary>
    private static string ToWords(string name)
    {
        string words = string.Concat(name.Select(static c => char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{c}"));
        bool hasUnit = words.EndsWith(" bytes", StringComparison.Ordinal) || words.EndsWith(" ms", StringComparison.Ordinal);
        return hasUnit ? words[..words.LastIndexOf(' ')] : words;
    }
}
