using System.Security.Cryptography;
using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security.Sasl;

namespace Sluice.Fuzz.Security;

/// <summary>
/// The two messages of a client that knows only the password of eve. In the second, <c>#</c> stands for the nonce, and a <c>$</c> at the
/// end for her correct proof of whatever was said. Only she may log in, and only with that proof and that nonce.
/// </summary>
internal sealed class ScramServerTarget(string name) : TextTarget(name,
    "n,¦y,¦p=tls,", ",¦a=eve,¦a=admin,¦,m=x,", "n=eve¦n=admin¦n=nobody¦n=eve=2C=3D¦n=eve,n=admin", ",r=mine¦,r=¦,r=a=b",
    "\n¦,tokenauth=true\n¦,n=admin\n", "c=biws¦c=bixhPWV2ZSw=¦c=", ",r=#¦,r=mine#¦,r=x#¦,r=mine¦,r=#,x=y",
    "$¦,p=¦,p=AA==¦,p=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="), IScramUsers
{
    private static readonly byte[] ClientKey = SHA256.HashData("eve"u8);
    private static readonly ScramUser Eve = new([1], SHA256.HashData(ClientKey), [2], 4096);
    private static readonly ScramUser Admin = Eve with { StoredKey = SHA256.HashData("admin"u8) };

    private readonly FuzzRandom _nonces = new();

    public ScramUser? FindUser(ScramAlgorithm algorithm, string name) => name switch { "eve" => Eve, "admin" => Admin, _ => null };

    public ScramToken? FindToken(string tokenId) => null;

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        _nonces.Begin(1, 1, input.Length);
        using var server = new ScramServer(ScramAlgorithm.Sha256, this, _nonces, [3]);
        ReadOnlySpan<byte> first = TakeLine(ref input);
        if (Send(server, first, meter) is not { } challenge) return;
        if (server.Identity is not null) throw new FuzzFinding("one message has logged in");

        string nonce = challenge.Split(',')[0][2..], bare = Encoding.UTF8.GetString(first).Split(',', 3)[2];
        string last = string.Join(nonce, Encoding.UTF8.GetString(input).Split('#', 3));
        byte[]? conversation = last.EndsWith('$') ? Encoding.UTF8.GetBytes($"{bare},{challenge},{last[..^1]}") : null;
        if (conversation is not null)
        {
            byte[] proof = HMACSHA256.HashData(Eve.StoredKey, conversation);
            for (int i = 0; i < proof.Length; i++) proof[i] ^= ClientKey[i];
            last = $"{last[..^1]},p={Convert.ToBase64String(proof)}";
        }

        if (Send(server, Encoding.UTF8.GetBytes(last), meter) is not { } signature) return;
        if (conversation is null || server.Identity != new SaslIdentity(KafkaPrincipal.User("eve"))
            || !bare.StartsWith("n=eve,", StringComparison.Ordinal) || bare.Split(',').Contains("tokenauth=true"))
            throw new FuzzFinding("a login has succeeded without its secret");
        if (last.Split(',')[1] is var sent && sent != $"r={nonce}" && sent != bare.Split(',')[1] + nonce)
            throw new FuzzFinding("another nonce was accepted");
        if (signature != $"v={Convert.ToBase64String(HMACSHA256.HashData(Eve.ServerKey, conversation))}")
            throw new FuzzFinding("the signature of the server is wrong");
        meter.Accept();
    }

    private static string? Send(ScramServer server, ReadOnlySpan<byte> message, CaseMeter meter)
    {
        meter.Begin();
        ScramStep step = server.Step(message);
        meter.End();
        if (step.Refusal is null) return Encoding.ASCII.GetString(step.Message!);
        NoteReason(meter, step.Refusal.Detail ?? step.Refusal.Message);
        return server.Identity is null ? null : throw new FuzzFinding("a refused client has logged in");
    }
}
