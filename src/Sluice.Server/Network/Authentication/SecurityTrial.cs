using Sluice.Server.Runtime;
using Sluice.Server.Settings;

namespace Sluice.Server.Network.Authentication;

/// <summary>Loads key stores, JAAS entries and the keys of providers as a node does when it starts, but starts nothing.</summary>
public static class SecurityTrial
{
    /// <summary>Returns the reasons for which the node would start, but could not log in at other nodes.</summary>
    /// <exception cref="SettingsException">The node would not start.</exception>
    public static IEnumerable<string> FindMissingLogins(BrokerSettings settings, NodeSeams seams)
    {
        var security = new NodeSecurity(settings, seams, clusterId: "trial");
        return new[] { security.ToBrokers?.Credential, security.ToControllers?.Credential }
            .OfType<MissingCredential>().Select(static one => one.Reason);
    }

    /// <summary>Returns a sentence for each listener whose certificate doesn't name the host that the listener advertises.</summary>
    /// <exception cref="SettingsException">The node would not start.</exception>
    public static IEnumerable<string> FindHostMismatches(BrokerSettings settings, NodeSeams seams)
    {
        CertificateWatch? certificates = new NodeSecurity(settings, seams, clusterId: "trial").Certificates;
        return
            from listener in settings.Listeners.Advertised
            where !listener.IsWildcard
            let mismatch = certificates?.Find(listener.Name)?.FindHostMismatch(listener.Host)
            where mismatch is not null
            select $"Clients and nodes that verify host names, as they do by default, refuse the listener {listener.Name}. {mismatch}";
    }
}
