using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using Sluice.Cli.Support.Clients;
using Sluice.Protocol.Messages;
using Sluice.Security.Sasl;

namespace Sluice.Cli.Engines.Membership;

/// <summary>
/// What a node's folder knows about its whole cluster, so that each node can be restored alone. <c>roster.properties</c> is a copy of the
/// index of the <see cref="ClusterFolder"/>. It adds <c>broker.only.ID</c> for nodes without the controller role, and <c>admin.keys</c>:
/// the salt, stored key and server key for SCRAM-SHA-512, as in the metadata. Nobody can log in with these.
/// </summary>
internal sealed class NodeRoster(IReadOnlyDictionary<string, string> lines)
{
    public const string FileName = "roster.properties";
    public const string PasswordTimeKey = "admin.password.changed.ms";

    private const string KeysKey = "admin.keys";

    public IEnumerable<int> Ids =>
        lines.Keys.Select(static key => int.TryParse(key, CultureInfo.InvariantCulture, out int id) ? id : -1).Where(static id => id >= 0);

    /// <summary>The roster of a folder from release 0.3.0 is empty.</summary>
    public static NodeRoster Read(NodeFolder folder) => new(File.Exists(folder.Files[FileName]) ? folder.Files.ReadSettings(FileName) : []);

    /// <summary>Writes it into all folders that are there, also those of removed nodes.</summary>
    public static void Write(ClusterFolder cluster, Dictionary<string, string> index, byte[] authority)
    {
        List<NodeFolder> folders = [];
        foreach (string key in index.Keys.ToArray())
        {
            if (!int.TryParse(key.Split('.')[^1], CultureInfo.InvariantCulture, out int id)) continue;
            NodeFolder folder = cluster.FolderOf(id);
            if (!File.Exists(folder.Files[NodeFolder.SettingsName])) continue;
            folders.Add(folder);
            string roles = folder.Files.ReadSettings(NodeFolder.SettingsName).GetValueOrDefault("process.roles", "");
            if (roles.Trim() == "broker") index[$"broker.only.{id}"] = "true";
        }
        if (File.Exists(cluster.LoginFile) && SavedLogin.Find(cluster.ReadLogin()) is { User: NewNode.Administrator, Password: { } secret })
        {
            // Rosters that were written at different times must have the same keys for the same password.
            byte[] salt = SHA256.HashData(authority);
            ScramAlgorithm scram = ScramAlgorithm.Sha512;
            (byte[] stored, byte[] server) = scram.DeriveKeys(scram.SaltPassword(secret, salt, ScramAlgorithm.MinIterations));
            index[KeysKey] = $"{Convert.ToBase64String(salt)},{Convert.ToBase64String(stored)},{Convert.ToBase64String(server)}";
        }
        string text = PrivateFolder.Format(index, "All nodes of the cluster, for 'sluice backup restore'.");
        foreach (NodeFolder folder in folders) folder.Files.Write(FileName, text);
    }

    public NodePlace PlaceOf(int id) => NodePlace.Parse(lines[$"{id}"]);

    public bool IsRemoved(int id) => lines.ContainsKey($"removed.{id}");

    public bool IsController(int id) => !lines.ContainsKey($"broker.only.{id}");

    public bool HasPasswordAfter(DateTimeOffset time) =>
        long.TryParse(lines.GetValueOrDefault(PasswordTimeKey), CultureInfo.InvariantCulture, out long changedMs)
        && changedMs > time.ToUnixTimeMilliseconds();

    /// <summary>Returns the credential that fits <c>admin.properties</c>, or null if that file had no password.</summary>
    public UserScramCredentialRecord? FindAdministrator()
    {
        if (lines.GetValueOrDefault(KeysKey)?.Split(',') is not { } parts) return null;
        if (parts.Length != 3 || !Array.TrueForAll(parts, static part => Base64.IsValid(part)))
            throw new CommandFailedException($"{KeysKey} in {FileName} is corrupt. Copy the node's folder again.");
        return new UserScramCredentialRecord
        {
            Name = NewNode.Administrator,
            Mechanism = ScramAlgorithm.Sha512.Code,
            Iterations = ScramAlgorithm.MinIterations,
            Salt = Convert.FromBase64String(parts[0]),
            StoredKey = Convert.FromBase64String(parts[1]),
            ServerKey = Convert.FromBase64String(parts[2]),
        };
    }
}
