using System.Runtime.InteropServices;
using Sluice.Base;
using Sluice.Fuzz.Engine;
using Sluice.Security;
using Sluice.Security.Kerberos;
using Sluice.Security.Sasl;

namespace Sluice.Fuzz.Security;

/// <summary>
/// Tickets for the right service from somebody who lacks its key. They get as far as the decryption in the system's library. Each must be
/// refused, and so must the messages that would complete the login. Without that library, the target does nothing.
/// </summary>
internal sealed class GssapiTarget : FuzzTarget
{
    private const byte Aes128 = 17;

    private readonly KerberosMechanism? _mechanism;
    private readonly FileStream? _keyTab;

    public GssapiTarget(string name)
        : base(name)
    {
        if (!OperatingSystem.IsLinux() || !NativeLibrary.TryLoad("libgssapi_krb5.so.2", out _)) return;

        // The file has no name, so it goes away with the process.
        _keyTab = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        File.Delete(_keyTab.Name);
        byte[] entry = [0, 2, 0, 1, .. "R"u8, 0, 5, .. "kafka"u8, 0, 1, .. "h"u8, .. new byte[8], 1, 0, Aes128, 0, 16, .. new byte[16]];
        _keyTab.Write([5, 2, 0, 0, 0, (byte)entry.Length, .. entry]);
        string jaas = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true principal='kafka/h@R' "
            + $"keyTab='/proc/self/fd/{_keyTab.SafeFileHandle.DangerousGetHandle()}';";
        _mechanism = new(new SecurityConfig(setting => setting == JaasEntry.Setting ? jaas : null, _ => [], () => 0, new Prng(1)));
    }

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromMilliseconds(50);

    // This is the message AP-REQ of RFC 4120 in the frame of RFC 4121.
    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        byte[] cipher = new byte[random.Below(48)];
        random.Fill(cipher);
        byte[] encrypted = Fields(Value(2, random.OneIn(4) ? (byte)random.Below(27) : Aes128), Value(2, 1), Value(4, cipher));
        byte[] service = Fields(Value(2, 3), Value(0x30, [.. Value(27, "kafka"u8), .. Value(27, "h"u8)]));
        byte[] ticket = Value(0x61, Fields(Value(2, 5), Value(27, "R"u8), service, encrypted));
        byte[] request = Value(0x6e, Fields(Value(2, 5), Value(2, 14), Value(3, 0, random.Byte(), 0, 0, 0), ticket, encrypted));
        into.Raw(Value(0x60, [.. Value(6, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 1, 2, 2), 1, 0, .. request]));
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        if (_mechanism is null) return;
        using ISaslServer server = _mechanism.AcceptLogin();
        meter.Begin();
        foreach (byte[] message in (byte[][])[input.ToArray(), [], [1, 0, 0, 0]])
        {
            try
            {
                server.Evaluate(message);
                throw new FuzzFinding("a message was accepted without a valid ticket");
            }
            catch (SaslException e) when (server.Identity is null)
            {
                meter.NoteText(e.Detail ?? "");
            }
        }

        meter.End();
    }

    private static byte[] Fields(params byte[][] fields) => Value(0x30, [.. fields.SelectMany((each, i) => Value((byte)(0xa0 + i), each))]);

    private static byte[] Value(byte tag, params ReadOnlySpan<byte> content) =>
        content.Length < 128 ? [tag, (byte)content.Length, .. content] : [tag, 0x81, checked((byte)content.Length), .. content];
}
