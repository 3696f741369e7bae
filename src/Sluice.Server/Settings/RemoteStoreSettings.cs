using System.Buffers.Text;
using Sluice.Storage.Remote;

namespace Sluice.Server.Settings;

/// <summary>Reads where the store of tiered storage is. Kafka leaves these settings to a Java plug-in.</summary>
internal static class RemoteStoreSettings
{
    public const string Url = "sluice.remote.storage.url";
    private const string Endpoint = "sluice.remote.storage.endpoint";
    private const string Region = "sluice.remote.storage.region";
    private const string KeyId = "sluice.remote.storage.access.key.id";
    private const string Secret = "sluice.remote.storage.secret";
    private const string Enable = "remote.log.storage.system.enable";
    private const string Plugin = "remote.log.storage.manager.class.name";

    /// <summary>Returns null if the node uses no store. Messages don't show URLs, because people put secrets into them.</summary>
    public static StoreAddress? Read(SettingReader settings, ProcessRoles roles)
    {
        if (!roles.HasFlag(ProcessRoles.Broker)) return null;
        if (!settings.Boolean(Enable))
        {
            if (Text(settings, Url) is not null) settings.Warn(Url, $"{Url} is ignored, because {Enable} is false.");
            return null;
        }
        if (ReadUrl(settings) is not { } address) return null;
        address = address with
        {
            Endpoint = ReadEndpoint(settings),
            Region = Text(settings, Region),
            KeyId = Text(settings, KeyId),
            Secret = Text(settings, Secret),
        };
        if (address.Kind == StoreKind.S3 && (address.KeyId is null) != (address.Secret is null))
            settings.Report(Secret, $"Set both {KeyId} and {Secret}, or neither to use the machine's credentials.");
        if (address is { Kind: StoreKind.Azure, Secret: { } secret } && !IsKeyOrSignature(secret))
            settings.Report(Secret, $"{Secret} must be an account key or a shared access signature, and not a connection string or a URL.");
        return address;
    }

    private static StoreAddress? ReadUrl(SettingReader settings)
    {
        const string noPlugins = "Sluice runs no Java plug-ins, and cannot read what one has stored.";
        if (Text(settings, Url) is not { } url)
        {
            string why = settings.IsSet(Plugin) ? $" {Plugin} does not help: {noPlugins}" : "";
            settings.Report(Enable, $"{Enable}=true needs a store. Set {Url} to {StoreAddress.Forms}.{why}");
            return null;
        }
        if (settings.IsSet(Plugin)) settings.Warn(Plugin, $"{Plugin} is ignored. {noPlugins}");
        StoreAddress? address = StoreAddress.Parse(url);
        if (address is null) settings.Report(Url, $"{Url} must have the form {StoreAddress.Forms}.");
        return address;
    }

    private static Uri? ReadEndpoint(SettingReader settings)
    {
        if (Text(settings, Endpoint) is not { } text) return null;
        if (Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && uri is { Scheme: "http" or "https", UserInfo: "", Query: "" })
            return uri;
        settings.Report(Endpoint, $"{Endpoint} must have the form https://HOST[:PORT][/PATH], or the same with http.");
        return null;
    }

    private static bool IsKeyOrSignature(string secret) =>
        Base64.IsValid(secret) || (secret.Contains('&', StringComparison.Ordinal) && !secret.Contains("://", StringComparison.Ordinal));

    private static string? Text(SettingReader settings, string name) => settings.String(name) is { Length: > 0 } text ? text : null;
}
