using System.Text.Json;

namespace Sluice.Cli.Support.Java;

/// <summary>
/// Reads and writes JSON as Kafka's tools do. A value of the wrong kind causes a <see cref="JavaException"/> with Kafka's message.
/// </summary>
internal static class JavaJson
{
    /// <summary>Returns the first value in a text. If there are only spaces, the value is undefined.</summary>
    /// <exception cref="JavaException">The text is empty or not JSON.</exception>
    public static JsonElement Parse(string text)
    {
        const string Empty = "The input string shouldn't be empty\n at [Source: UNKNOWN; byte offset: #UNKNOWN]";
        if (text.Length == 0) throw new JavaException(JsonSyntax.ParseException, Empty);
        if (string.IsNullOrWhiteSpace(text)) return default;
        return JsonElement.Parse(text.AsSpan(0, JsonSyntax.Measure(text)), new JsonDocumentOptions { MaxDepth = JsonSyntax.MaxDepth });
    }

    /// <summary>Returns a field of an object, or null.</summary>
    public static JsonElement? FindField(this JsonElement json, string name)
    {
        if (json.ValueKind != JsonValueKind.Object) throw Unexpected("JSON object", json);
        return json.TryGetProperty(name, out JsonElement field) ? field : null;
    }

    public static JsonElement GetField(this JsonElement json, string name) =>
        json.FindField(name) ?? throw Mismatch($"No such field exists: `{name}`", json);

    /// <summary>Returns the items of an array of objects.</summary>
    public static IEnumerable<JsonElement> GetItems(this JsonElement json) =>
        json.ValueKind == JsonValueKind.Array ? json.EnumerateArray() : throw Unexpected("JSON array", json);

    /// <summary>Reads an array of numbers or texts.</summary>
    public static T[] ReadList<T>(this JsonElement json, Func<JsonElement, T> read) =>
        json.ValueKind == JsonValueKind.Array ? [.. json.EnumerateArray().Select(read)] : throw Unexpected("`JSON array` value", json);

    public static int ReadInt(this JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetInt32(out int number) ? number : throw Unexpected("`Integer` value", json);

    public static long ReadLong(this JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetInt64(out long number) ? number : throw Unexpected("`Long` value", json);

    public static string ReadText(this JsonElement json)
    {
        try
        {
            return json.GetString() ?? throw Unexpected("`String` value", json);
        }
        catch (InvalidOperationException)
        {
            throw Unexpected("`String` value", json);
        }
    }

    /// <summary>Reads the fields <c>topic</c> and <c>partition</c>.</summary>
    public static TopicPartition ReadPartition(this JsonElement json) =>
        new(json.GetField("topic").ReadText(), json.GetField("partition").ReadInt());

    private static JavaException Unexpected(string wanted, JsonElement json) => Mismatch($"Expected {wanted}, received {Show(json)}", json);

    private static JavaException Mismatch(string message, JsonElement json) =>
        new("com.fasterxml.jackson.databind.JsonMappingException", message) { WrongValue = json };

    private static string Show(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Undefined => "",
        JsonValueKind.Array => $"[{string.Join(',', json.EnumerateArray().Select(Show))}]",
        JsonValueKind.Object => $"{{{string.Join(',', json.EnumerateObject().Select(static one => $"\"{one.Name}\":{Show(one.Value)}"))}}}",
        JsonValueKind.Number when json.GetRawText().AsSpan().ContainsAny(".eE") => JavaText.Format(json.GetDouble()),
        _ => json.GetRawText(),
    };
}
