namespace Sluice.StreamsTests.Operators;

/// <summary>A record in a topic of a <see cref="TopologyDriver"/>. Its text is a line of StreamsOracle.java.</summary>
internal sealed record LoggedRecord(string Topic, byte[]? Key, byte[]? Value, long Time)
{
    public Headers Headers { get; init; } = Headers.Empty;

    public static LoggedRecord Parse(string line)
    {
        string[] words = line.Split(' ');
        return new(words[0], Bytes(words[1]), Bytes(words[2]), long.Parse(words[3], System.Globalization.CultureInfo.InvariantCulture));
    }

    public static string Hex(byte[]? bytes) => bytes is null ? "-" : Convert.ToHexStringLower(bytes);

    public override string ToString() => $"{Topic} {Hex(Key)} {Hex(Value)} {Time}";

    private static byte[]? Bytes(string hex) => hex == "-" ? null : Convert.FromHexString(hex);
}
