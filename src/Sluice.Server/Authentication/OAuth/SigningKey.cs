using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Sluice.Server.Authentication.OAuth;

/// <summary>A public key of an OAuth provider. The key decides which algorithms count, never the token.</summary>
internal sealed class SigningKey(string? id, SecurityKey key, string[] algorithms)
{
    private const int MaxKeys = 100;
    private const int MinRsaBits = 2048;

    public string? Id => id;

    /// <summary>Returns the usable keys of a JSON Web Key Set (RFC 7517), or null if the bytes are something else.</summary>
    public static SigningKey[]? ParseSet(byte[] json)
    {
        try
        {
            // The library reads any object as an empty set, also the error page of a gateway.
            if (json.AsSpan().IndexOf("\"keys\""u8) < 0) return null;
            return [.. new JsonWebKeySet(Encoding.UTF8.GetString(json)).Keys.Select(Convert).OfType<SigningKey>().Take(MaxKeys)];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    public bool HasSigned(JsonWebToken token)
    {
        if (!algorithms.Contains(token.Alg)) return false;
        using var verifier = new AsymmetricSignatureProvider(key, token.Alg);
        byte[] content = Encoding.ASCII.GetBytes($"{token.EncodedHeader}.{token.EncodedPayload}");
        return verifier.Verify(content, Base64UrlEncoder.DecodeBytes(token.EncodedSignature));
    }

    private static SigningKey? Convert(JsonWebKey found)
    {
        if (found.Use is not (null or "sig") || (found.KeyOps.Count > 0 && !found.KeyOps.Contains("verify"))) return null;
        string[] algorithms = (found.Kty, found.Crv) switch
        {
            ("RSA", _) => ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"],
            ("EC", "P-256") => ["ES256"],
            ("EC", "P-384") => ["ES384"],
            ("EC", "P-521") => ["ES512"],
            _ => [],
        };
        if (found.Alg is not null) algorithms = [.. algorithms.Intersect([found.Alg])];
        var bare = new JsonWebKey { Kty = found.Kty, N = found.N, E = found.E, Crv = found.Crv, X = found.X, Y = found.Y };
        if (algorithms.Length == 0 || !JsonWebKeyConverter.TryConvertToSecurityKey(bare, out SecurityKey key)) return null;
        return key is RsaSecurityKey { KeySize: < MinRsaBits } ? null : new SigningKey(found.Kid, key, algorithms);
    }
}
