using System.Globalization;
using Sluice.Inspection;
using Sluice.Metadata.Configs;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>An entry of the section <c>quotas</c>: some clients, and their limits by Kafka's names.</summary>
internal static class QuotaEntry
{
    private const string Default = "<default>";

    public static ClusterFile.Quota[] Read(YamlValue entry)
    {
        bool isOfAddress = entry["ip"] is not null;
        string[] owners = isOfAddress ? ["ip"] : ["user", "client-id"];
        SettingScope scope = isOfAddress ? SettingScope.QuotaIp : SettingScope.QuotaUserClient;
        string[] limits = [.. SettingCatalog.Instance.All(scope).Select(static limit => limit.Name)];
        entry.AllowKeys([.. owners, .. limits]);

        var clients = new QuotaClients(ReadName(entry["user"]), ReadName(entry["client-id"]), ReadName(entry["ip"]));
        if (clients == new QuotaClients()) throw entry.Refuse("A quota needs user, client-id or ip.");
        ClusterFile.Quota[] quotas =
        [
            .. from limit in entry.AsMapping()
               where limits.Contains(limit.Name)
               select new ClusterFile.Quota(limit.Line, clients, limit.Name, ReadLimit(limit)),
        ];
        return quotas.Length > 0 ? quotas : throw entry.Refuse($"A quota needs a limit: {string.Join(", ", limits)}.");
    }

    /// <summary>A client that really has the name of the default is written with a backslash before it.</summary>
    public static string FormatName(string name)
    {
        if (name == QuotaClients.Default) return Default;
        return name.TrimStart('\\') == Default ? $"\\{name}" : name;
    }

    public static string FormatLimit(double limit) => limit.ToString(CultureInfo.InvariantCulture);

    private static string? ReadName(YamlValue? value) => value?.AsName() switch
    {
        Default => QuotaClients.Default,
        { } name when name.TrimStart('\\') == Default => name[1..],
        var name => name,
    };

    private static double ReadLimit(YamlValue value)
    {
        bool isSize = value.Name.EndsWith("_byte_rate", StringComparison.Ordinal);
        bool isNumber = double.TryParse(value.AsText(), NumberStyles.Float, CultureInfo.InvariantCulture, out double limit);
        if (!isNumber && isSize) limit = UnitText.ParseSize(value.AsText()) ?? 0;
        return limit > 0
            ? limit
            : throw value.Refuse($"{value.Name} {value.Text}: {(isSize ? UnitText.SizeAdvice : "write a number above 0.")}");
    }
}
