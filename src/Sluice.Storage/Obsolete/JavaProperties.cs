using Successor = Sluice.Base.Text.JavaProperties;

namespace Sluice.Storage.Properties;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Base.Text.JavaProperties.")]
public static class JavaProperties
{
    public static List<PropertyLine> Parse(ReadOnlySpan<byte> content) =>
        Successor.Parse(content).ConvertAll(static line => new PropertyLine(line.Key, line.Value, line.Line, line.IsMalformed));

    public static byte[] Format(IReadOnlyList<KeyValuePair<string, string>> values, string comment, long nowMs) =>
        Successor.Format(values, comment, nowMs);
}
