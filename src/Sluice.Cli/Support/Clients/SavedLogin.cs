using Sluice.Security;
using Sluice.Security.Sasl;

namespace Sluice.Cli.Support.Clients;

/// <summary>The SCRAM login in client properties, in Java's notation or in librdkafka's.</summary>
/// <param name="User">The name of the user.</param>
/// <param name="Password">Null if it comes from elsewhere, through a placeholder.</param>
internal sealed record SavedLogin(string User, string? Password)
{
    private const string PasswordSetting = "sasl.password";

    public static string? FindMechanism(IReadOnlyDictionary<string, string> settings) =>
        (settings.GetValueOrDefault("sasl.mechanism") ?? settings.GetValueOrDefault("sasl.mechanisms"))?.Trim().ToUpperInvariant();

    public static SavedLogin? Find(IReadOnlyDictionary<string, string> settings)
    {
        if (ScramAlgorithm.Find(FindMechanism(settings) ?? "") is null) return null;
        IReadOnlyDictionary<string, string>? options = FindEntry(settings)?.Options;
        string? user = settings.GetValueOrDefault("sasl.username") ?? options?.GetValueOrDefault("username");
        string? password = settings.GetValueOrDefault(PasswordSetting) ?? options?.GetValueOrDefault("password");
        bool isProvided = settings.ContainsKey("config.providers") && password?.Contains("${", StringComparison.Ordinal) == true;
        return user is null ? null : new SavedLogin(user, isProvided ? null : password);
    }

    /// <summary>Returns the settings with another password, also for a schema registry that has the same login.</summary>
    public Dictionary<string, string> Replace(IReadOnlyDictionary<string, string> settings, string password)
    {
        Dictionary<string, string> changed = new(settings);
        foreach ((string name, string value) in settings)
        {
            if (name == PasswordSetting) changed[name] = password;
            if (name.EndsWith("basic.auth.user.info", StringComparison.Ordinal) && value == $"{User}:{Password}")
                changed[name] = $"{User}:{password}";
        }
        if (FindEntry(settings) is { } entry)
        {
            IEnumerable<(string, string)> options =
                from option in entry.Options select (option.Key, option.Key == "password" ? password : option.Value);

            // Scripts look for password="…", as 'cluster init' writes it.
            changed[JaasEntry.Setting] = JaasEntry.Format(entry.LoginModule, options)
                .Replace(" \"username\"=", " username=", StringComparison.Ordinal)
                .Replace(" \"password\"=", " password=", StringComparison.Ordinal);
        }
        return changed;
    }

    public override string ToString() => User;

    private static JaasEntry? FindEntry(IReadOnlyDictionary<string, string> settings)
    {
        try
        {
            return settings.TryGetValue(JaasEntry.Setting, out string? text) ? JaasEntry.Parse(text) : null;
        }
        catch (SecurityConfigException)
        {
            return null; // The whole entry may be a placeholder.
        }
    }
}
