using System.Text.Json;

namespace Sluice.Serialization;

/// <summary>
/// Debezium's stand-in for a large value that the database did not send. A column can also really hold that text. So whenever a record of
/// <c>sluice pipe from-postgres</c> has the text, a header lists the fields that are missing, as a JSON array.
/// </summary>
internal static class Placeholders
{
    public const string Header = "sluice-unavailable-columns";

    public const string Text = "__debezium_unavailable_value";

    public static ReadOnlySpan<byte> Utf8 => "__debezium_unavailable_value"u8;

    /// <summary>The form in a column of bytes.</summary>
    public static ReadOnlySpan<byte> InBase64 => "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="u8;

    /// <summary>Returns null for a record without the header, such as Debezium's. Each placeholder in such a record counts.</summary>
    public static string[]? ReadHeader(ReadOnlySpan<byte> json) =>
        json.IsEmpty ? null : [.. JsonElement.Parse(json).EnumerateArray().Select(static name => $"{name}")];
}
