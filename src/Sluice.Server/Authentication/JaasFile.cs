using System.Text;
using Sluice.Security;
using Sluice.Security.Sasl;
using Sluice.Server.Settings;

namespace Sluice.Server.Authentication;

/// <summary>The file in which Kafka looks for the JAAS entries that its settings don't have.</summary>
internal static class JaasFile
{
    /// <summary>Returns the entry for a mechanism of a listener in the notation of <c>sasl.jaas.config</c>, or null.</summary>
    /// <exception cref="SecurityConfigException">The file can't be read.</exception>
    public static string? FindEntry(string path, Func<string, byte[]> readFile, string listener, string mechanism)
    {
        IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> sections;
        try
        {
            sections = JaasEntry.ParseFile(Encoding.UTF8.GetString(readFile(path)));
        }
        catch (Exception failure) when (failure is IOException or SecurityConfigException)
        {
            throw new SecurityConfigException(OwnSettings.JaasFile, $"The JAAS file {path} can't be used. {failure.Message}");
        }

        string module = mechanism switch
        {
            "PLAIN" => ".PlainLoginModule",
            "OAUTHBEARER" => ".OAuthBearerLoginModule",
            "GSSAPI" => ".Krb5LoginModule",
            _ => ".ScramLoginModule",
        };
        IReadOnlyList<JaasEntry>? section =
            sections.GetValueOrDefault($"{listener.ToLowerInvariant()}.KafkaServer") ?? sections.GetValueOrDefault("KafkaServer");
        return section?.FirstOrDefault(one => one.LoginModule.EndsWith(module, StringComparison.Ordinal)) is { } entry
            ? $"{entry.LoginModule} required {string.Join(' ', entry.Options.Select(static o => $"{Quote(o.Key)}={Quote(o.Value)}"))};"
            : null;
    }

    private static string Quote(string text) =>
        $"\"{new StringBuilder(text).Replace("\\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n").Replace("\r", @"\r")}\"";
}
