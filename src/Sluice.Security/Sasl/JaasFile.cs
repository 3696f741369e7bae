using System.Text;

namespace Sluice.Security.Sasl;

/// <summary>The file in which Kafka looks for the JAAS entries that its settings don't have.</summary>
public static class JaasFile
{
    /// <summary>The setting of a node that names the file.</summary>
    public const string Setting = "sluice.sasl.jaas.file";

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
            throw new SecurityConfigException(Setting, $"The JAAS file {path} can't be used. {failure.Message}");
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
            ? JaasEntry.Format(entry.LoginModule, entry.Options.Select(static option => (option.Key, option.Value)))
            : null;
    }
}
