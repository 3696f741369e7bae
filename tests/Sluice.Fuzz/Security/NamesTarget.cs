using System.Formats.Asn1;
using System.Text;
using System.Text.RegularExpressions;
using Sluice.Fuzz.Engine;
using Sluice.Security.Tls;

namespace Sluice.Fuzz.Security;

/// <summary>
/// The name in a client's certificate. The input is its common name, after the tag of a type of text. Whatever that contains, it must not
/// pass for further attributes, and a rule must get it back whole. An input that begins like a sequence is the whole encoded name.
/// </summary>
internal sealed partial class NamesTarget(string name) : TextTarget(name,
    "\f¦\x13¦\x14¦\x16¦0\f1\n0\b\x06\x03U\x04\x03\f\x01", "¦ ¦#¦\r", "eve¦ü¦\0¦\\00", "¦\\¦\"¦\n", "¦,OU=admins¦+CN=admin¦;", "¦ ¦\\")
{
    private readonly PrincipalMappingRules _rules = new(@"RULE:(?s)^CN=((?:[^,+=\\]|\\.)*),OU=guests$/$1/");
    private readonly AsnWriter _writer = new(AsnEncodingRules.BER);

    public override int PrefixBytes => 1;

    public override int MaxBytes => 128;

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        if (input is [0x30, ..]) RunEncoded(input.ToArray(), meter);
        if (input is not [0x0c or 0x13 or 0x14 or 0x16, .. var value]) return;
        _writer.Reset();
        using (_writer.PushSequence())
        {
            Write(11, "\f\u0006guests"u8);
            Write(3, [input[0], (byte)value.Length, .. value]);
        }

        meter.Begin();
        string? user = _rules.Map(DistinguishedName.Format(_writer.Encode()));
        meter.End();
        string expected = (input[0] == 0x0c ? Encoding.UTF8 : Encoding.Latin1).GetString(value);
        if (user is null || Escape().Replace(user, escape => escape.Length == 3 ? "\0" : escape.Value[1..]) != expected)
            throw new FuzzFinding("the rule has not found the common name");
        meter.NoteSize(user.Length - expected.Length);
        meter.Accept();
    }

    private static void RunEncoded(byte[] encoded, CaseMeter meter)
    {
        meter.Begin();
        try
        {
            meter.NoteSize(DistinguishedName.Normalize(encoded).Length);
        }
        catch (AsnContentException)
        {
            meter.Note(-1);
        }

        meter.End();
    }

    private void Write(byte attribute, ReadOnlySpan<byte> value)
    {
        using AsnWriter.Scope set = _writer.PushSetOf(), sequence = _writer.PushSequence();
        _writer.WriteEncodedValue([6, 3, 0x55, 4, attribute]);
        _writer.WriteEncodedValue(value);
    }

    [GeneratedRegex(@"\\(?:00|.)", RegexOptions.Singleline)]
    private static partial Regex Escape();
}
