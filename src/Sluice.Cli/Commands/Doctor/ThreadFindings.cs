using System.Globalization;
using Sluice.Metadata.Configs;

namespace Sluice.Cli.Commands.Doctor;

/// <summary>Finds settings that leave most cores of a broker idle. The default that a broker reports is what fits its machine.</summary>
internal static class ThreadFindings
{
    public const string Check = "threads";

    /// <summary>It is only advice for administrators, so users who may not read the settings get no finding.</summary>
    public static async Task<Finding[]> FindAsync(IAdminClient admin, BrokerDescription broker, CancellationToken deadline)
    {
        try
        {
            var settings = await admin.Through(broker).DescribeConfigAsync(ConfigTarget.Broker(broker.Id), deadline);
            return [.. ThreadCounts.Settings.SelectMany(name => Judge(broker.Id, name, settings.GetValueOrDefault(name)?.Layers ?? []))];
        }
        catch (KafkaException e) when (e.Error.IsAuthorizationFailure)
        {
            return [];
        }
    }

    /// <summary>Judges a setting by its layers, of which the winning one comes first.</summary>
    public static Finding[] Judge(int broker, string setting, IReadOnlyList<ConfigLayer> layers)
    {
        bool isOnlyOfFile = SettingsReadAtStart.Contains(setting);
        ConfigLayer? used = layers.FirstOrDefault(layer => !isOnlyOfFile || layer.Origin == ConfigOrigin.File);
        ConfigLayer? usual = layers.FirstOrDefault(static layer => layer.Origin == ConfigOrigin.Default);
        if (!int.TryParse(used?.Value, CultureInfo.InvariantCulture, out int count)) return [];
        if (!int.TryParse(usual?.Value, CultureInfo.InvariantCulture, out int byDefault)) return [];
        if (!ThreadCounts.LeavesMostCoresIdle(setting, count, byDefault)) return [];

        string message = $"{setting}={count} leaves most cores of broker {broker} idle. Its machine's default is {byDefault}.";
        string remedy = used.Origin == ConfigOrigin.File
            ? "Remove the setting from the broker's file or environment, and restart the broker."
            : "The setting was changed at run time. Delete it with kafka-configs --delete-config.";
        return [Finding.Warning(Check, message, remedy) with { Nodes = [broker] }];
    }
}
