using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Security.Sasl;

namespace Sluice.Load.Loops;

/// <summary>
/// Does what a short-lived client does: it connects with TLS, asks for the versions, logs in with SCRAM (RFC 5802), asks for the metadata
/// and disconnects. Several threads may use it at once.
/// </summary>
internal sealed class ScramVisitor(Endpoint endpoint)
{
    public const string Mechanism = "SCRAM-SHA-512";

    private const int RequestsAfterVersions = 4;

    /// <summary>Salting takes longer than a whole visit, so it is only repeated if the server names another salt.</summary>
    private volatile SaltedPassword? _salted;

    /// <summary>Returns false if the login is refused. The floor has no users, so it only answers the same number of requests.</summary>
    public bool TryVisit()
    {
        using var connection = new AdminConnection(endpoint);
        connection.AskApiVersions();
        if (endpoint.IsFloor)
        {
            for (int i = 0; i < RequestsAfterVersions; i++) connection.AskApiVersions();
            return true;
        }

        connection.Ask<SaslHandshakeResponse>(
            ApiKey.SaslHandshake, 1, new SaslHandshakeRequest { Mechanism = Mechanism }, static response => response.ErrorCode);
        string first = $"n={SecureListener.User},r={Guid.NewGuid():N}";
        if (Authenticate(connection, $"n,,{first}") is not { } challenge) return false;
        if (challenge.Split(',') is not [string nonce, string salt, string iterations, ..])
            throw new InvalidDataException($"the server's first SCRAM message is {challenge}");

        string last = $"c=biws,{nonce}";
        byte[] proof = Prove(Salt(salt[2..], iterations[2..]), $"{first},{challenge},{last}");
        if (Authenticate(connection, $"{last},p={Convert.ToBase64String(proof)}") is null) return false;
        return Responses.Read<MetadataResponse>(connection.Ask(Requests.Metadata()), ApiKey.Metadata, 9).Brokers.Count > 0;
    }

    private static string? Authenticate(AdminConnection connection, string message)
    {
        var request = new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) };
        var response = connection.Ask<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 1, request);
        return response.ErrorCode == 0 ? Encoding.UTF8.GetString(response.AuthBytes) : null;
    }

    private static byte[] Prove(byte[] saltedPassword, string conversation)
    {
        byte[] clientKey = HMACSHA512.HashData(saltedPassword, "Client Key"u8);
        byte[] proof = HMACSHA512.HashData(SHA512.HashData(clientKey), Encoding.UTF8.GetBytes(conversation));
        for (int i = 0; i < proof.Length; i++) proof[i] ^= clientKey[i];
        return proof;
    }

    private byte[] Salt(string salt, string iterations)
    {
        if (_salted is { } known && known.Salt == salt) return known.Bytes;
        int count = int.Parse(iterations, CultureInfo.InvariantCulture);
        byte[] bytes = ScramAlgorithm.Sha512.SaltPassword(SecureListener.Password, Convert.FromBase64String(salt), count);
        _salted = new SaltedPassword(salt, bytes);
        return bytes;
    }

    private sealed record SaltedPassword(string Salt, byte[] Bytes);
}
