using Sluice.Server.Runtime;
using Sluice.Server.Settings;
using Successor = Sluice.Server.Network.Authentication.SecurityTrial;

namespace Sluice.Server.Authentication;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Network.Authentication.SecurityTrial.")]
public static class SecurityTrial
{
    public static IEnumerable<string> FindMissingLogins(BrokerSettings settings, NodeSeams seams) =>
        Successor.FindMissingLogins(settings, seams);
}
