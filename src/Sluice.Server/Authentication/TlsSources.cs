using System.Security.Cryptography;
using Sluice.Security.Tls;

namespace Sluice.Server.Authentication;

/// <summary>Remembers the settings and files from which certificates were loaded, to notice when one of them changes.</summary>
internal sealed class TlsSources(ListenerConfig config)
{
    private readonly Dictionary<string, string?> _settings = [];
    private readonly Dictionary<string, byte[]> _hashes = []; // Empty for a file that could not be read.

    public string? Find(string setting) => _settings[setting] = config.Find(setting);

    public byte[] ReadFile(string path)
    {
        _hashes[path] = [];
        byte[] content = config.ReadFile(path);
        _hashes[path] = SHA256.HashData(content);
        return content;
    }

    public bool HaveSettingsOf(ListenerConfig now) => _settings.All(setting => now.Find(setting.Key) == setting.Value);

    /// <summary>True if the settings that say which certificates are accepted are still the same.</summary>
    public bool HaveTrustOf(ListenerConfig now) => TlsServerSettings.TrustSettingNames.All(name => now.Find(name) == config.Find(name));

    /// <summary>Compares the content of the files, because their times say little where links are swapped, as in Kubernetes.</summary>
    public bool DifferFrom(ListenerConfig now) =>
        !HaveSettingsOf(now) || _hashes.Any(file => !Hash(file.Key).AsSpan().SequenceEqual(file.Value));

    private byte[] Hash(string path)
    {
        try
        {
            return SHA256.HashData(config.ReadFile(path));
        }
        catch (IOException)
        {
            return [];
        }
    }
}
