using System.Formats.Tar;
using System.IO.Compression;

namespace Sluice.TestKit;

/// <summary>What a release has stored and documented. tests/Released/README.md says how the files were made.</summary>
public sealed class Release(string version)
{
    /// <summary>Each folder of tests/Released, the oldest first.</summary>
    private static IReadOnlyList<Release> All { get; } =
    [
        .. Directory.GetDirectories(Repository.PathOf("tests/Released"))
            .Select(static folder => new Release(Path.GetFileName(folder)))
            .OrderBy(static release => System.Version.Parse(release.Version)),
    ];

    /// <summary>Only this release has lists of names. A later folder has only data, of a release that is in progress.</summary>
    public static Release Last => All.Last(static release => File.Exists(release.PathOf("removed.txt")));

    public string Version => version;

    /// <summary>Returns the versions that have an archive, as the rows of a theory. Older releases lack some kinds of data.</summary>
    public static IEnumerable<object[]> With(string archive) =>
        All.Where(release => File.Exists(release.PathOf($"{archive}.tar.gz"))).Select(static release => new object[] { release.Version });

    /// <summary>Fails unless the lines of the last release's list that are gone today are exactly those in its removed.txt.</summary>
    /// <param name="list">The name of the list.</param>
    /// <param name="today">Its lines as they would be written today.</param>
    /// <param name="split">Splits a line into promises that are kept one by one, so that the line may grow.</param>
    public static void AssertNoneIsGone(string list, IEnumerable<string> today, Func<string, IEnumerable<string>>? split = null)
    {
        string[] lines = [.. today.Distinct().Order(StringComparer.Ordinal)];
        if (Environment.GetEnvironmentVariable("SLUICE_WRITE_RELEASE") is { Length: > 0 } written) new Release(written).Add(list, lines);
        split ??= static line => [line];
        HashSet<string> kept = [.. lines.SelectMany(split)];
        string[] gone = [.. Last.ReadLines(list).SelectMany(split).Where(line => !kept.Contains(line)).Select(line => $"{list}: {line}")];
        string[] intended = [.. Last.ReadLines("removed").Where(line => line.StartsWith($"{list}: ", StringComparison.Ordinal))];
        string removals = $"tests/Released/{Last.Version}/removed.txt";
        Tidy.NoneOf(
            $"released names that are gone; put them back, or add these lines to {removals} and an upgrade step to the changelog",
            gone.Except(intended));
        Tidy.NoneOf($"lines of {removals} that name nothing that is gone", intended.Except(gone));
    }

    /// <summary>Reads NAME.txt, or NAME.txt.gz.</summary>
    public string[] ReadLines(string name)
    {
        if (File.Exists(PathOf($"{name}.txt"))) return File.ReadAllLines(PathOf($"{name}.txt"));
        using var text = new StreamReader(OpenCompressed($"{name}.txt.gz"));
        return text.ReadToEnd().TrimEnd('\n').Split('\n');
    }

    public void Unpack(string name, string folder)
    {
        using GZipStream archive = OpenCompressed($"{name}.tar.gz");
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
    }

    /// <summary>Never replaces a list, because that would forget what was promised.</summary>
    private void Add(string list, string[] lines)
    {
        string path = PathOf($"{list}.txt");
        if (!File.Exists(path) && !File.Exists($"{path}.gz")) File.WriteAllText(path, string.Join('\n', lines) + "\n");
    }

    private GZipStream OpenCompressed(string file) => new(File.OpenRead(PathOf(file)), CompressionMode.Decompress);

    private string PathOf(string file) => Repository.PathOf($"tests/Released/{version}/{file}");
}
