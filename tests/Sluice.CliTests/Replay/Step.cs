namespace Sluice.CliTests.Replay;

/// <summary>A command or directive of a transcript, with the lines below it that belong to it.</summary>
/// <param name="Number">The number of its first line.</param>
/// <param name="Lines">All its lines, as they are in the file.</param>
internal sealed record Step(int Number, List<string> Lines)
{
    public char Kind => Lines[0].Length > 0 ? Lines[0][0] : '#';

    public string Text => TextOf(Lines[0]);

    /// <summary>Standard input, or the content of a file.</summary>
    public string Input => Escapes.FromLines(Below('<'));

    public static List<Step> ReadAll(string path)
    {
        var steps = new List<Step>();
        foreach ((int index, string line) in File.ReadLines(path).Index())
        {
            if (line is ['<' or '>' or '*' or '?' or '~' or '!', ..]) steps[^1].Lines.Add(line);
            else steps.Add(new Step(index + 1, [line]));
        }
        return steps;
    }

    /// <summary>Returns the texts of the lines that begin with a sign.</summary>
    public IEnumerable<string> Below(char sign) => Lines.Skip(1).Where(line => line[0] == sign).Select(TextOf);

    public void Record(string output, string error, int exitCode)
    {
        Lines.RemoveAll(static line => line[0] is '>' or '*');
        Lines.AddRange([.. Mark('>', output), .. Mark('*', error), $"? {exitCode}"]);

        static IEnumerable<string> Mark(char sign, string text) => Escapes.ToLines(text).Select(line => $"{sign} {line}".TrimEnd(' '));
    }

    private static string TextOf(string line) => line[Math.Min(2, line.Length)..];
}
