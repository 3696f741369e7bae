using Sluice.Server.Settings;

namespace Sluice.Cli.Hosting.Images;

/// <summary>
/// The image's files of settings. The other images write the translated variables there, and scripts pass those files to Kafka's tools.
/// Here they only have a mark, and whoever loads a marked file gets the translation. So no password of a node is written down.
/// </summary>
internal static class ImageFiles
{
    public const string Main = "/etc/kafka/docker/server.properties";

    /// <summary>Bitnami's image doesn't apply the variables to this file.</summary>
    public const string OfBitnami = "/bitnami/kafka/config/server.properties";

    private static ReadOnlySpan<byte> Mark => "# sluice image:"u8;

    private static IEnumerable<string> Paths => ImageConventions.All.SelectMany(static image => image.SettingsFiles);

    /// <summary>True for a file that stands for the settings of the container.</summary>
    public static bool IsMarked(string path) =>
        path.Length > 0 && File.Exists(path) && Paths.Contains(Path.GetFullPath(path)) && InputFile.ReadAllBytes(path).StartsWith(Mark);

    /// <summary>Returns the first file that the user has mounted, and the lines that scripts have added to marked files.</summary>
    public static (string? Path, RawSetting[] Mounted, List<RawSetting> Added) Read(IContainer container)
    {
        (string? Path, RawSetting[] Mounted, List<RawSetting> Added) found = (null, [], []);
        foreach (string path in Paths)
        {
            if (container.ReadFile(path) is not { } content) continue;
            IReadOnlyCollection<RawSetting> settings = ServerProperties.FromFile(content, path).All;
            if (content.StartsWith(Mark)) found.Added.AddRange(settings);
            else if (found.Path is null && settings.Count > 0) (found.Path, found.Mounted) = (path, [.. settings]);
        }
        return found;
    }
}
