using Sluice.Server.Hosting.Formatting;
using Sluice.Server.Settings;

namespace Sluice.Cli.Engines.Membership;

/// <summary>
/// All that one node needs, wherever it is copied: <c>server.properties</c>, its key store, its trust store, and the id of its cluster in
/// <c>sluice-node.properties</c>. Until its first start, a node of a new cluster also has <c>founding.properties</c>, with the first
/// controllers and the administrator's credential.
/// </summary>
internal sealed class NodeFolder(string path)
{
    public const string SettingsName = "server.properties";
    public const string KeyStoreName = "node.pem";
    public const string TrustStoreName = "ca.pem";

    private const string IdentityName = "sluice-node.properties";
    private const string FoundingName = "founding.properties";
    private const string ClusterIdKey = "cluster.id";
    private const string ControllersKey = "initial.controllers";
    private const string UserKey = "scram.user";

    public string Location => path;

    public PrivateFolder Files { get; } = new(path);

    public bool MayFound => File.Exists(Files[FoundingName]);

    /// <summary>Returns the folder of a settings file, or null if it is an ordinary one.</summary>
    public static NodeFolder? Around(string settingsFile) =>
        Path.GetDirectoryName(settingsFile) is { } parent && File.Exists(Path.Combine(parent, IdentityName))
            ? new NodeFolder(parent.Length == 0 ? "." : parent)
            : null;

    public void WriteIdentity(string clusterId) =>
        Files.Write(IdentityName, PrivateFolder.Format([new(ClusterIdKey, clusterId)], "The cluster that this node belongs to."));

    /// <summary>With a new disk, a node finds its cluster only through this line, and its first controllers may all be gone.</summary>
    public void UpdateControllers(IEnumerable<string> addresses)
    {
        const string Start = "controller.quorum.bootstrap.servers=";
        if (!File.Exists(Files[SettingsName])) return;
        IEnumerable<string> lines =
            from line in InputFile.ReadText(Files[SettingsName]).Split('\n')
            let isWhole = line.StartsWith(Start, StringComparison.Ordinal) && !line.TrimEnd().EndsWith('\\')
            select isWhole ? Start + string.Join(',', addresses) : line;
        Files.Write(SettingsName, string.Join('\n', lines));
    }

    public void AllowFounding(string controllers, string scramUser) => Files.Write(FoundingName, PrivateFolder.Format(
        [new(ControllersKey, controllers), new(UserKey, scramUser)], "The first start deletes this, so that a cluster is founded once."));

    public void ForbidFounding()
    {
        if (MayFound) File.Delete(Files[FoundingName]);
    }

    /// <summary>A node that is formatted like this knows no voters, so it can't elect anybody before it has found its cluster.</summary>
    public FormatRequest ReadJoining() =>
        new() { ClusterId = Files.ReadSetting(IdentityName, ClusterIdKey), NoInitialControllers = true, IgnoreFormatted = true };

    public FormatRequest ReadFounding() => ReadJoining() with
    {
        NoInitialControllers = false,
        InitialControllers = Files.ReadSetting(FoundingName, ControllersKey),
        ScramUsers = [Files.ReadSetting(FoundingName, UserKey)],
    };

    /// <summary>Lets the relative paths of directories and stores begin here, instead of in the current directory.</summary>
    public void Anchor(ServerProperties properties)
    {
        foreach (RawSetting setting in properties.All.ToArray())
        {
            if (setting.Name == "log.dirs")
            {
                string[] directories = [.. setting.Value.Split(',', StringSplitOptions.TrimEntries).Select(Resolve)];
                if (Array.Find(directories, static directory => directory.Contains(',')) is { } wrong)
                    throw new CommandFailedException($"{wrong} can't be in log.dirs, because it has a comma. Move the node's folder.");
                properties.Set(setting.Name, string.Join(',', directories), setting.Origin);
            }
            else if (setting.Name == "metadata.log.dir" || setting.Name.EndsWith(".location", StringComparison.Ordinal))
            {
                properties.Set(setting.Name, Resolve(setting.Value), setting.Origin);
            }
        }

        string Resolve(string value) => value is "" or ['$', '{', ..] ? value : Path.Combine(Path.GetFullPath(path), value);
    }
}
