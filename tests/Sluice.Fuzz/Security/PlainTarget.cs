using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security.Sasl;

namespace Sluice.Fuzz.Security;

/// <summary>The message of PLAIN. Exactly four messages log in.</summary>
internal sealed class PlainTarget(string name) : TextTarget(name,
    "¦alice¦bob", "\0¦\0\0¦", "alice¦bob¦Alice¦empty¦user_alice¦password¦", "\0¦\0\0¦", "pencil¦pen¦node¦", "¦\0¦ ")
{
    private readonly PlainMechanism _mechanism =
        new(JaasEntry.Parse("M required password=node user_alice=pencil user_bob=pen user_empty='' user_=pen;"));

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        meter.Begin();
        SaslException? refusal = _mechanism.Check(input, out string user);
        meter.End();
        string? expected = Encoding.Latin1.GetString(input) switch
        {
            "\0alice\0pencil" or "alice\0alice\0pencil" => "alice",
            "\0bob\0pen" or "bob\0bob\0pen" => "bob",
            _ => null,
        };
        if ((refusal is null ? user : null) != expected) throw new FuzzFinding($"{expected ?? "nobody"} should have logged in");
        if (refusal is null) meter.Accept();
        else NoteReason(meter, refusal.Detail ?? refusal.Message);
    }
}
