using System.Globalization;
using System.Text;
using System.Text.Json;
using Sluice.Inspection.Schemas;

namespace Sluice.WebConsole.Messages;

/// <summary>A key or a value as a person has written it.</summary>
/// <param name="Text">In text and JSON, <c>{{uuid}}</c>, <c>{{now}}</c> and <c>{{seq}}</c> are replaced.</param>
/// <param name="Format"><c>text</c>, <c>json</c>, <c>hex</c>, or <c>schema</c> for JSON that is written by a schema.</param>
/// <param name="Schema">That schema, if it is not the latest one of the topic's subject.</param>
internal sealed record DraftField(string? Text, string? Format = null, string? Schema = null)
{
    /// <summary>Returns null if the field needs no schema.</summary>
    public static async Task<FieldEncoder?> FindEncoderAsync(Call call, DraftField? field, MessageComponentType part) =>
        field?.Format != "schema" ? null : await call.Registry.UseAsync(
            registry => FieldEncoder.CreateAsync(registry, field.Schema?.Trim() ?? "", call.Path("topic"), part, call.Cancellation));

    public byte[] Encode(string name, (Guid Uuid, DateTimeOffset Now, int Sequence) values, FieldEncoder? encoder) =>
        encoder is null ? Encode(name, values) : encoder.Encode(new DraftField(Text).Encode(name, values)).ToArray();

    /// <param name="name">What the field is, for errors.</param>
    /// <param name="values">They are the same in all fields of a message, so that its value can repeat its key.</param>
    public byte[] Encode(string name, (Guid Uuid, DateTimeOffset Now, int Sequence) values)
    {
        string text = Text ?? "";
        try
        {
            if (Format == "hex") return Convert.FromHexString(string.Concat(text.Where(static one => !char.IsWhiteSpace(one))));
            if (Format is not (null or "text" or "json")) throw new ProblemException(400, $"The {name} must be text, json or hex.");
            string now = values.Now.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
            byte[] bytes = Encoding.UTF8.GetBytes(text
                .Replace("{{uuid}}", values.Uuid.ToString(), StringComparison.Ordinal)
                .Replace("{{now}}", now, StringComparison.Ordinal)
                .Replace("{{seq}}", values.Sequence.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal));
            if (Format == "json") CheckJson(bytes);
            return bytes;
        }
        catch (FormatException)
        {
            throw new ProblemException(400, $"The {name} is not hexadecimal. Write two digits for each byte, such as \"00 ff\".");
        }
        catch (JsonException e)
        {
            throw new ProblemException(
                400, $"The {name} is not JSON: see line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}. Fix it, or send it as text.");
        }
    }

    private static void CheckJson(byte[] bytes)
    {
        var json = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = 1000 });
        while (json.Read()) json.Skip();
    }
}
