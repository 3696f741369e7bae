using System.Buffers.Text;
using System.Text;
using Sluice.Load.Wire;

namespace Sluice.Load.Servers;

/// <summary>
/// Logins at the <see cref="SecureListener"/> with an OAuth token that has groups. It has no signature, which only the login would check.
/// </summary>
internal static class TokenLogins
{
    public const int MostGroups = 200;

    public static string[] Settings =>
    [
        .. SecureListener.Settings(hasLogins: true, mechanisms: "OAUTHBEARER"),
        "sluice.sasl.oauthbearer.allow.unsecured=true", "sluice.sasl.oauthbearer.groups.claim.name=groups",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
    ];

    /// <summary>Lets the user and each group write, which is the most work for a check. Returns the requests of a login.</summary>
    public static byte[][] Prepare(Server server, int groupsInToken)
    {
        string[] groups = [.. Enumerable.Range(0, MostGroups).Select(number => $"00000000-0000-4000-8000-{number:D12}")];
        using var admin = new AdminConnection(server.Endpoint);
        admin.Allow(SecureListener.User, AclOperation.Write, AclResourceType.Topic, "load-");
        foreach (string group in groups) admin.Allow(group, AclOperation.Write, AclResourceType.Topic, "load-", principalType: "Group");

        string list = string.Join(',', groups.Take(groupsInToken).Select(group => $"\"{group}\""));
        long end = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeSeconds();
        string[] parts = ["""{"alg":"none"}""", $$"""{"sub":"{{SecureListener.User}}","exp":{{end}},"groups":[{{list}}]}""", ""];
        string token = string.Join('.', parts.Select(part => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part))));
        return Requests.Login("OAUTHBEARER", $"n,,\u0001auth=Bearer {token}\u0001\u0001");
    }
}
