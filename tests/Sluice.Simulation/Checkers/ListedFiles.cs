using System.Text.RegularExpressions;
using Sluice.Storage.Directories;

namespace Sluice.Simulation.Checkers;

/// <summary>Compares paths with <see cref="DataFiles"/>. In the simulations, the names of log directories have only letters.</summary>
internal static partial class ListedFiles
{
    private static readonly Regex Listed = new(
        $"^(/[a-z]+)+/([^/]+/{AnyOf(DataFiles.InReplica)}|{AnyOf(DataFiles.InDirectory)}"
        + $"|__cluster_metadata-0[^/]*/{AnyOf(DataFiles.InMetadataLog)}){AnyOf(DataFiles.StageSuffixes)}*$",
        RegexOptions.ExplicitCapture | RegexOptions.Compiled);

    public static bool Contains(string path) => Listed.IsMatch(path);

    private static string AnyOf(DataFile[] files) =>
        $"{AnyOf([DataFiles.AsidePrefix])}*{AnyOf(files.SelectMany(static file => file.Names))}";

    private static string AnyOf(IEnumerable<string> names) =>
        $"({Placeholder().Replace(string.Join('|', names.Select(Regex.Escape)), "-?[0-9a-f]+")})";

    [GeneratedRegex("[A-Z]+")]
    private static partial Regex Placeholder();
}
