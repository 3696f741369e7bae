using System.Net;

namespace Sluice.Server.Network;

/// <summary>Who has sent a request. If a broker has forwarded the request, this is the client, not the broker.</summary>
/// <param name="Principal">The user.</param>
/// <param name="Address">The address from which the user has connected.</param>
/// <param name="UsesDelegationToken">True if the user has logged in with a delegation token.</param>
internal sealed record Caller(KafkaPrincipal Principal, IPAddress Address, bool UsesDelegationToken = false)
{
    /// <summary>Delegation tokens need a login. One by a token doesn't count, or a stolen token could be replaced forever.</summary>
    public bool MayManageTokens => !UsesDelegationToken && Principal != KafkaPrincipal.Anonymous;
}
