using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Sluice.Base;
using Sluice.Fuzz.Engine;
using Sluice.Security;
using Sluice.Security.Tls;

namespace Sluice.Fuzz.Security;

/// <summary>
/// Damaged files of keytool and openssl. The first byte says which setting names the file. A trust store that can't be read must never
/// leave the roots of the operating system in its place.
/// </summary>
internal sealed class KeyStoresTarget(string name) : FuzzTarget(name)
{
    private const string Password = "store-secret";

    private static readonly string[] Settings = [KeyStore.Location, TrustStore.Location, RevocationList.Location];

    private readonly byte[][] _files = [.. Assembly.GetExecutingAssembly().GetManifestResourceNames()
        .Where(file => file.StartsWith("stores/", StringComparison.Ordinal)).Order(StringComparer.Ordinal).Select(Read)];

    public override int PrefixBytes => 1;

    public override long AllowedBytes(int inputBytes) => (1 << 20) + (64L * inputBytes);

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromSeconds(5);

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        into.Byte((byte)random.Below(Settings.Length));
        into.Raw(_files[random.Below(_files.Length)]);
    }

    public override void Repair(FuzzRandom random, CaseBytes bytes)
    {
        if (bytes.Span is not [_, 0xFE, ..] || bytes.Length < 32 || random.OneIn(10)) return;
        byte[] hashed = [.. Encoding.BigEndianUnicode.GetBytes(Password), .. "Mighty Aphrodite"u8, .. bytes.Span[1..^20]];
        CryptographicOperations.HashData(HashAlgorithmName.SHA1, hashed, bytes.Span[^20..]);
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        if (input.IsEmpty) return;
        byte[] file = input[1..].ToArray();
        string setting = Settings[input[0] % Settings.Length];
        var values = new Dictionary<string, string>
        {
            [setting] = "file", ["ssl.key.password"] = "key-secret",
            ["ssl.keystore.password"] = Password, ["ssl.truststore.password"] = Password,
        };
        var config = new SecurityConfig(values.GetValueOrDefault, _ => file, () => 0, new Prng(1));
        meter.NoteText(setting);
        meter.Begin();
        try
        {
            if (new TrustStore(config).UsesSystemRoots == (setting == TrustStore.Location)) throw new FuzzFinding("others are trusted");
            if (KeyStore.Load(config, TlsRole.Server) is { TargetCertificate.HasPrivateKey: false }) throw new FuzzFinding("it has no key");
            meter.Accept();
        }
        catch (SecurityConfigException e) when (e.Setting == setting && !e.Message.Contains("-secret", StringComparison.Ordinal))
        {
            meter.NoteText(e.Message);
        }

        meter.End();
    }

    private static byte[] Read(string resource)
    {
        using Stream stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(resource)!;
        byte[] content = new byte[stream.Length];
        stream.ReadExactly(content);
        return content;
    }
}
