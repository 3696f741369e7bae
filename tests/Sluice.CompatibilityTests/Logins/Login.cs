namespace Sluice.CompatibilityTests.Logins;

/// <summary>One way to log in as alice.</summary>
/// <param name="Listener">The listener, which is named after its protocol.</param>
/// <param name="Kind">A mechanism of SASL, <see cref="Certificate"/> or <see cref="Token"/>.</param>
/// <param name="IsRight">False if the client can use the credential, but the broker must refuse it.</param>
internal sealed record Login(string Listener, string Kind, bool IsRight = true)
{
    public const string Certificate = "certificate";
    public const string Token = "token";

    private static readonly string[] SaslKinds = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", Token, "OAUTHBEARER", "GSSAPI"];

    public static IReadOnlyList<Login> All { get; } =
    [
        .. SaslKinds.Select(static kind => new Login("SASL_SSL", kind))
            .Append(new Login("SASL_PLAINTEXT", "SCRAM-SHA-256"))
            .Append(new Login("SSL", Certificate))
            .SelectMany(static login => new[] { login, login with { IsRight = false } }),
    ];

    public string Name => $"{Listener}.{Kind}.{(IsRight ? "right" : "wrong")}";

    /// <summary>The line that a client must print.</summary>
    public string Expected => $"{Name} {(IsRight ? "ok" : "refused")}";
}
