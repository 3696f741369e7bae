using System.Security.Cryptography;
using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security.Sasl;

namespace Sluice.Fuzz.Security;

/// <summary>
/// The two messages of a server. In the second, <c>$</c> stands for the correct signature. The client must not do without it, and must not
/// be made to salt its password too weakly or for too long.
/// </summary>
internal sealed class ScramClientTarget(string name) : TextTarget(name,
    "r=mineyours¦r=mine¦r=yours¦m=x,r=mineyours", ",s=c2FsdA==¦,s=¦,s=c2FsdB==¦,s=A A=", ",i=¦,i=-¦,i=0",
    "4096¦4095¦100001¦2147483648", "\n¦,x=y\n¦,m=x\n", "v=¦e=¦", "$¦¦$,x=y¦AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=")
{
    private static readonly ScramPassword.Keys Keys = new([], 0, new byte[32], [1], [2]);

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        using var client = new ScramClient(ScramAlgorithm.Sha256, "eve", false, "mine", static (salt, iterations) =>
            salt.Length > 0 && iterations is >= 4096 and <= 100_000 ? Keys : throw new FuzzFinding($"it does {iterations} iterations"));
        client.Step([]);
        ReadOnlySpan<byte> challenge = TakeLine(ref input);
        if (Send(client, challenge, meter).Message is not { } proof) return;
        if (!challenge.StartsWith("r=mine"u8)) throw new FuzzFinding("another nonce was accepted");

        byte[] conversation = [.. "n=eve,r=mine,"u8, .. challenge, (byte)',', .. proof.AsSpan(0, proof.AsSpan().LastIndexOf(",p="u8))];
        string signature = Convert.ToBase64String(HMACSHA256.HashData(Keys.ServerKey, conversation));
        string last = Encoding.UTF8.GetString(input);
        bool isComplete = Send(client, Encoding.UTF8.GetBytes(last.Replace("$", signature)), meter).Refusal is null;
        if (isComplete ? last.Split(',')[0] != "v=$" : last == "v=$") throw new FuzzFinding($"complete: {isComplete}, which is wrong");
        if (isComplete) meter.Accept();
    }

    private static ScramStep Send(ScramClient client, ReadOnlySpan<byte> message, CaseMeter meter)
    {
        meter.Begin();
        ScramStep step = client.Step(message);
        meter.End();
        if (step.Refusal is not null) NoteReason(meter, step.Refusal.Message);
        return step;
    }
}
