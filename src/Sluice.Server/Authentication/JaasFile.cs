using System.Text;
using Sluice.Security;
using Sluice.Security.Sasl;
using Sluice.Server.Settings;

namespace Sluice.Server.Authentication;

/// <summary>The file in which Kafka looks for the JAAS entries that its settings don't have.</summary>
public static class JaasFile
{
    /// <summary>Returns the entry for a mechanism from the first section that exists, as in <c>sasl.jaas.config</c>, or null.</summary>
    /// <exception cref="SecurityConfigException">The file can't be read.</exception>
    public static string? FindEntry(string path, Func<string, byte[]> readFile, string mechanism, params string[] sectionNames)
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
        IReadOnlyList<JaasEntry>? section = Array.Find(sectionNames, sections.ContainsKey) is { } name ? sections[name] : null;
        return section?.FirstOrDefault(one => one.LoginModule.EndsWith(module, StringComparison.Ordinal)) is { } entry
            ? $"{entry.LoginModule} required {string.Join(' ', entry.Options.Select(static o => $"{Quote(o.Key)}={Quote(o.Value)}"))};"
            : null;
    }

    private static string Quote(string text) =>
        $"\"{new StringBuilder(text).Replace("\\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n").Replace("\r", @"\r")}\"";
}
