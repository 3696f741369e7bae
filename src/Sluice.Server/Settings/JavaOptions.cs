namespace Sluice.Server.Settings;

/// <summary>Finds the files for logins that Kafka's users name in the options of the JVM.</summary>
public static class JavaOptions
{
    public const string Variable = "KAFKA_OPTS";

    public static string? FindJaasFile(string? options) => FindPath(options, "-Djava.security.auth.login.config=");

    public static string? FindKerberosFile(string? options) => FindPath(options, "-Djava.security.krb5.conf=");

    /// <summary>Java takes the last of several options, and also accepts a second equals sign or a URL.</summary>
    private static string? FindPath(string? options, string option)
    {
        string? path = options?.Split().Select(static word => word.Trim('"', '\''))
            .LastOrDefault(word => word.StartsWith(option, StringComparison.Ordinal))?[option.Length..].TrimStart('=', '"', '\'');
        return path?.StartsWith("file:", StringComparison.Ordinal) == true ? path["file:".Length..] : path;
    }
}
