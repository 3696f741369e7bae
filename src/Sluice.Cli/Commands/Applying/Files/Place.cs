namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Where something is written. The default is for what no file has.</summary>
/// <param name="File">The path as the user knows it.</param>
/// <param name="Line">Counted from 1, or 0 for the whole file.</param>
internal readonly record struct Place(string? File, int Line = 0)
{
    public string Label(string message) => File is null ? message : $"{this}: {message}";

    /// <summary>Names this place in a message about another one.</summary>
    public string DescribeFrom(Place other) => File == other.File ? $"line {Line}" : ToString();

    public override string ToString() => Line > 0 ? $"{File}:{Line}" : $"{File}";
}
