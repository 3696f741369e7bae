using System.Globalization;

namespace Sluice.Scenarios.Outages;

/// <summary>One row of the campaign's table.</summary>
/// <param name="Cells">The figures, each under the title of its column.</param>
/// <param name="Problems">The promises that were broken.</param>
internal sealed record OutageResult(IReadOnlyList<(string Title, string Text)> Cells, IReadOnlyList<string> Problems)
{
    public static string Seconds(TimeSpan? time) => time?.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture) ?? "–";

    /// <summary>Prints rows as a table in Markdown.</summary>
    public static void Print(IReadOnlyList<OutageResult> results, bool isJudged)
    {
        if (results.Count == 0) return;
        string[] titles = [.. results[0].Cells.Select(static cell => cell.Title), .. isJudged ? ["Verdict"] : Array.Empty<string>()];
        Console.WriteLine($"\n| {string.Join(" | ", titles)} |\n|{string.Concat(titles.Select(static _ => "---|"))}");
        foreach (OutageResult result in results)
        {
            string verdict = !isJudged ? "" : (result.Problems.Count == 0 ? " ok |" : " FAILED |");
            Console.WriteLine($"| {string.Join(" | ", result.Cells.Select(static cell => cell.Text))} |{verdict}");
        }
        Console.WriteLine(
            "\nAll times are seconds. For each library: the longest wait of its producer / its consumer in a group / its transactions."
            + "\nA client with > was still waiting when the fault ended.");
    }
}
