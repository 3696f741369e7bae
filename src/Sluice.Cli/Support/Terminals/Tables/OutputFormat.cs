namespace Sluice.Cli.Support.Terminals.Tables;

/// <summary>The values of <c>--output</c>.</summary>
internal enum OutputFormat
{
    /// <summary>Aligned columns, with values for people.</summary>
    Table,

    /// <summary>A line of headings, and a line for each row. Tabs separate the exact values.</summary>
    Plain,

    /// <summary>An array with an object for each row.</summary>
    Json,

    /// <summary>An object for each row, each on one line.</summary>
    Jsonl,

    /// <summary>As <see cref="Plain"/>, but with commas, the quotes of RFC 4180, and an apostrophe before formulas.</summary>
    Csv,

    /// <summary>Only the values of the first column, each once.</summary>
    Name,
}
