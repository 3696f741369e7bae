using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Security;
using Sluice.Security.Sasl;
using Xunit;

namespace Sluice.Stepped;

/// <summary>SASL for stepped nodes and their clients.</summary>
internal static class SteppedLogins
{
    /// <summary>The user as which brokers log in to one another.</summary>
    public const string NodeUser = "node";

    private const string Modules = "org.apache.kafka.common.security.";

    public static string PasswordOf(string user) => $"{user}-secret";

    /// <summary>Settings with which the listener for clients needs a login: by PLAIN as one of these users, or by SCRAM.</summary>
    public static (string Name, string Value)[] Plain(params string[] users) =>
    [
        ("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"),
        ("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"),
        ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
        ("sasl.mechanism.controller.protocol", "PLAIN"),
        ("listener.name.plaintext.plain.sasl.jaas.config", PlainEntry(users)),
        ("listener.name.controller.plain.sasl.jaas.config", PlainEntry(users)),
    ];

    public static string PlainEntry(params string[] users) => Entry(
        "PLAIN", NodeUser, PasswordOf(NodeUser), string.Join(' ', users.Union([NodeUser]).Select(u => $"user_{u}=\"{PasswordOf(u)}\"")));

    public static string Entry(string mechanism, string user, string password, string more = "") =>
        $"{Modules}{(mechanism == "PLAIN" ? "plain.Plain" : "scram.Scram")}LoginModule required "
        + $"username=\"{user}\" password=\"{password}\" {more};";

    public static ISaslCredential Credential(string mechanism, string user, string password, bool isToken = false) =>
        SaslCredentials.Create(mechanism, new SecurityConfig(
            name => name == "sasl.jaas.config" ? Entry(mechanism, user, password, isToken ? "tokenauth=true" : "") : null,
            static _ => throw new IOException(), static () => 0, new Prng(1, "login")));

    /// <summary>Logs in as a user of <see cref="Plain"/>.</summary>
    public static SteppedClient LogIn(this SteppedClient client, string user) => client.LogIn("PLAIN", user, PasswordOf(user));

    public static SteppedClient LogIn(this SteppedClient client, string mechanism, string user, string password, bool isToken = false)
    {
        SaslAuthenticateResponse last = client.TryLogIn(Credential(mechanism, user, password, isToken));
        Assert.True(last.ErrorCode == 0, last.ErrorMessage);
        return client;
    }

    /// <summary>Returns the last response of the node, which has the error or the lifetime of the session.</summary>
    public static SaslAuthenticateResponse TryLogIn(this SteppedClient client, ISaslCredential credential)
    {
        var last = new SaslAuthenticateResponse { ErrorCode = client.ChooseMechanism(credential.Mechanism).ErrorCode };
        using ISaslClient login = credential.BeginLogin(SteppedNode.HostName);
        while (last.ErrorCode == 0 && login.Respond(last.AuthBytes) is { } token) last = client.Authenticate(token);
        return last;
    }

    public static SaslHandshakeResponse ChooseMechanism(this SteppedClient client, string mechanism, short version = 1) =>
        client.Call<SaslHandshakeResponse>(ApiKey.SaslHandshake, version, new SaslHandshakeRequest { Mechanism = mechanism });

    public static SaslAuthenticateResponse Authenticate(this SteppedClient client, byte[] token) =>
        client.Call<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2, new SaslAuthenticateRequest { AuthBytes = token });
}
