using System.Text.RegularExpressions;

namespace Sluice.DocumentTests;

/// <summary>Compares what a page shows with what was printed.</summary>
internal static class ShownOutput
{
    /// <summary>Returns the number of printed lines up to the last one that the page shows, or null if they don't agree.</summary>
    /// <param name="shown">The block with the output.</param>
    /// <param name="printed">All that was printed.</param>
    /// <param name="start">The number of lines that earlier blocks have shown.</param>
    public static int? Find(Block shown, string printed, int start = 0)
    {
        string[] lines = Split(printed);
        var found = new HashSet<int>();
        int end = start;
        foreach (string line in Split(shown.Text).Where(static line => line != "…"))
        {
            string pattern = $"^{string.Join(".*", line.Split('…').Select(Regex.Escape))}$";
            int index = shown.Has("unordered") ? start : end;
            while (index < lines.Length && !(Regex.IsMatch(lines[index], pattern) && found.Add(index))) index++;
            if (index == lines.Length) return null;
            end = Math.Max(end, index + 1);
        }

        // On a busy machine, any command may say what it waits for.
        bool hasOthers = Enumerable.Range(0, lines.Length).Skip(start)
            .Any(index => !found.Contains(index) && !lines[index].StartsWith("Waiting for ", StringComparison.Ordinal));
        return shown.Has("exact") && hasOthers ? null : end;
    }

    /// <summary>Tables are aligned on a terminal and have tabs elsewhere, so all gaps count as one blank.</summary>
    private static string[] Split(string text) =>
    [
        .. text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(static line => string.Join(' ', line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))),
    ];
}
