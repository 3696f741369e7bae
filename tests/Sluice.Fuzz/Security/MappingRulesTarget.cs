using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security;
using Sluice.Security.Kerberos;
using Sluice.Security.Tls;

namespace Sluice.Fuzz.Security;

/// <summary>Rules for the names of certificates or of Kerberos, and a name. Rules that were accepted never fail at a login.</summary>
internal sealed class MappingRulesTarget(string name) : TextTarget(name,
    "RULE:¦RULE:[1:$1@$0](.*)s/¦RULE:[2:$2$3]s/¦DEFAULT,RULE:", @"(.*?)¦^(?<u>[\w=]+)¦\QCN\E(\p{Alpha}*)¦(a|b){2}¦(?i)[^,]", ".*/¦@.*$/¦/",
    @"$1¦${u}$0¦\/$99¦$", "/¦/L¦/U¦/g", "\n¦,DEFAULT\n", "CN=eve,O=shop¦eve@REALM¦kafka/host@REALM¦a/b/c@@")
{
    public override int MaxBytes => 256;

    public override long AllowedBytes(int inputBytes) => 8 << 20;

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromSeconds(3);

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        string rules = Encoding.UTF8.GetString(TakeLine(ref input));
        bool isKerberos = rules.Contains("RULE:[", StringComparison.Ordinal);
        Func<string, string?>? map = null;
        meter.Note(isKerberos ? 2 : 3);
        meter.Begin();
        try
        {
            map = isKerberos ? new KerberosNameRules(rules, "REALM").FindUser : new PrincipalMappingRules(rules).Map;
        }
        catch (SecurityConfigException)
        {
            meter.Note(4);
        }

        string? user = map?.Invoke(Encoding.UTF8.GetString(input));
        meter.End();
        if (user is null) return;
        meter.NoteSize(user.Length);
        meter.Accept();
    }
}
