using Sluice.Metadata.Configs;
using Sluice.Security;
using Sluice.Security.Sasl;

namespace Sluice.Cli.Commands.Doctor.Migration;

/// <summary>Recognizes the settings that name Java code, and knows what can take its place.</summary>
internal static class PluginFindings
{
    private const string OrStay = "If you can't do without it, stay with Apache Kafka.";
    private const string NoTiering = "Remove it once no topic uses tiered storage. Set up Sluice's own when all nodes have moved.";
    private const string UseBuiltInLogins = "Move the clients to Kafka's own PLAIN, SCRAM, OAUTHBEARER or GSSAPI first.";

    /// <summary>Returns null unless the broker setting names a plug-in whose work Sluice doesn't do.</summary>
    /// <param name="name">The setting, which may have the prefix of a listener.</param>
    /// <param name="value">Its value.</param>
    /// <param name="isRefused">True if Sluice doesn't accept the value.</param>
    public static Finding? Judge(string name, string value, bool isRefused)
    {
        if (value.Length == 0 || SettingCatalog.Instance.FindBroker(name) is not { } definition || value == definition.Default) return null;
        if (definition.Name == JaasEntry.Setting) return JudgeLoginModule(name, value);
        if (definition.IsSensitive) return null;

        // The server refuses this because sluice.remote.storage.url is missing. But that must not be set while a node runs Kafka.
        if (isRefused && name == "remote.log.storage.system.enable")
            return Finding.Problem(MigrationReport.Plugins, $"{name} turns on a Java plug-in, which Sluice can't run.", NoTiering);
        string message = DescribePlugin(name, value);
        if (isRefused && AdviseOnRefused(definition) is { } remedy) return Finding.Problem(MigrationReport.Plugins, message, remedy);
        return AdviseOnIgnored(definition.Name) is { } note
            ? new(MigrationReport.Plugins, isRefused ? Verdict.Problem : Verdict.Warning, message, note)
            : null;
    }

    private static string DescribePlugin(string setting, string plugin) => $"{setting} names {plugin}, but Sluice runs no Java code.";

    private static string? AdviseOnRefused(SettingDefinition setting) => setting.Name switch
    {
        "authorizer.class.name" => $"Write its rules as ACLs, and use org.apache.kafka.metadata.authorizer.StandardAuthorizer. {OrStay}",
        "principal.builder.class" => $"Use ssl.principal.mapping.rules or sasl.kerberos.principal.to.local.rules instead. {OrStay}",
        "create.topic.policy.class.name" or "alter.config.policy.class.name" => $"Remove it, and limit changes with ACLs. {OrStay}",
        "client.quota.callback.class" => $"Remove it, and set quotas with kafka-configs. {OrStay}",
        "group.consumer.assignors" or "group.share.assignors" or "group.streams.assignors" => $"Use Kafka's own assignors. {OrStay}",
        _ when setting.Type != SettingType.Class => null,
        _ => $"{(setting.Name.StartsWith("sasl.", StringComparison.Ordinal) ? UseBuiltInLogins : "Remove it.")} {OrStay}",
    };

    private static string? AdviseOnIgnored(string setting) => setting switch
    {
        "metric.reporters" or "kafka.metrics.reporters" => "Set sluice.http.listeners, and let your monitoring read /metrics there.",
        "security.providers" => "Sluice uses the system's cryptography. Check that this meets your rules.",
        "group.share.persister.class.name" => "Sluice knows only the states of share groups that are in __share_group_state.",
        "remote.log.storage.manager.class.name" or "remote.log.metadata.manager.class.name" => NoTiering,
        _ => null,
    };

    /// <summary>Only the name of the module is shown, because its options are secrets.</summary>
    private static Finding? JudgeLoginModule(string name, string value)
    {
        try
        {
            string module = JaasEntry.Parse(value).LoginModule;
            bool isBuiltIn = module.StartsWith("org.apache.kafka.common.security.", StringComparison.Ordinal)
                || module.EndsWith(".Krb5LoginModule", StringComparison.Ordinal);
            return isBuiltIn ? null : Finding.Problem(MigrationReport.Plugins, DescribePlugin(name, module), UseBuiltInLogins);
        }
        catch (SecurityConfigException)
        {
            return null; // The check of the listeners reports it, if one of them uses the entry.
        }
    }
}
