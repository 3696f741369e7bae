using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Sluice.Schemas.Trees;

namespace Sluice.Schemas.Protobuf;

/// <summary>Writes one encoded message in Protobuf's JSON. A well-known type that its own form can't hold shows its fields.</summary>
internal sealed class ProtobufDecoder(ProtoSymbols symbols, Utf8JsonWriter json, int payloadBytes, JsonView view = JsonView.Shown)
{
    private readonly OutputLimit _limit = new(json, payloadBytes);

    public void WriteMessage(ProtoMessage message, ReadOnlySpan<WireValue> parts, int depth)
    {
        var values = new MessageValues(message, parts, symbols, depth);
        JsonForm form = WellKnownTypes.FormOf(message);
        // These types never gain fields, and their JSON has no place for any.
        if (form != JsonForm.Fields && values.Unknown is [var unknown, ..])
            throw new SchemaException($"The bytes are no value of '{message.FullName}': it has no such field {unknown.Number}.");
        switch (form)
        {
            case JsonForm.Text when WellKnownTypes.Format(message, values) is { } text:
                json.WriteStringValue(text);
                break;
            case JsonForm.OnlyField:
                WriteField(message.Fields[0], values[1], depth);
                break;
            case JsonForm.Value:
                ProtoField kind = values.Fields.FirstOrDefault().Field ?? message.Fields[0];
                if (kind.Type == ProtoType.Double) RequireFinite(kind, values.Last(kind.Number));
                WriteValue(kind, values[kind.Number], depth);
                break;
            case JsonForm.Any when values.Fields.Any():
                WriteAny(TextOf(message.Fields[0], values.Last(1)), values.Last(2), depth + 1);
                break;
            default:
                json.WriteStartObject();
                WriteFields(message, values, depth);
                json.WriteEndObject();
                break;
        }
    }

    /// <summary>In a <c>Value</c>, "NaN" means a string.</summary>
    private static void RequireFinite(ProtoField field, WireValue number)
    {
        if (!double.IsFinite(BitConverter.UInt64BitsToDouble(number.Bits)))
            throw new SchemaException($"The field '{field.FullName}' has the number {TextOf(field, number)}, which JSON can't hold.");
    }

    private static string TextOf(ProtoField field, WireValue value)
    {
        if (field.Type != ProtoType.String) return Scalars.Format(field, value.Bits);
        if (Utf8.IsValid(value.Bytes.Span)) return Encoding.UTF8.GetString(value.Bytes.Span);
        throw new SchemaException($"The field '{field.FullName}' is a string, but its bytes are not UTF-8.");
    }

    private void WriteAny(string url, WireValue content, int depth)
    {
        json.WriteStartObject();
        json.WriteString("@type", url);
        if (WellKnownTypes.Find(url, symbols) is not { } message) json.WriteBase64String("@value", content.Bytes.Span);
        else if (WellKnownTypes.FormOf(message) == JsonForm.Fields)
            WriteFields(message, new MessageValues(message, [content], symbols, depth), depth);
        else
        {
            json.WritePropertyName("value");
            WriteMessage(message, [content], depth);
        }
        json.WriteEndObject();
    }

    private void WriteFields(ProtoMessage message, MessageValues values, int depth)
    {
        bool hasDeclaredNames = view is JsonView.WithDeclaredNames or JsonView.Whole;
        foreach ((ProtoField field, var parts) in view == JsonView.Shown ? values.Fields : values.WithDefaults(message))
        {
            json.WritePropertyName(hasDeclaredNames && field.Extendee is null ? field.Name : field.JsonName);
            WriteField(field, parts, depth);
        }
        UnknownFields.Decode(values, json, _limit);
    }

    private void WriteField(ProtoField field, ArraySegment<WireValue> parts, int depth)
    {
        if (field.IsMap) WriteMap(field, parts, depth + 1);
        else if (field.IsRepeated)
        {
            json.WriteStartArray();
            foreach (WireValue item in MessageValues.Unpack(field, parts)) WriteValue(field, [item], depth);
            json.WriteEndArray();
        }
        else WriteValue(field, parts, depth);
    }

    private void WriteMap(ProtoField field, ArraySegment<WireValue> parts, int depth)
    {
        ProtoMessage type = field.Message!;
        var entries = new OrderedDictionary<string, ArraySegment<WireValue>>();
        foreach (WireValue part in parts)
        {
            var entry = new MessageValues(type, [part], symbols, depth);
            if (entry.Unknown.Count > 0) throw new SchemaException($"An entry of the map '{field.FullName}' doesn't have its types.");
            entries[TextOf(type.Fields[0], entry.Last(1))] = entry[2];
        }
        json.WriteStartObject();
        foreach ((string key, ArraySegment<WireValue> value) in entries)
        {
            json.WritePropertyName(key);
            WriteValue(type.Fields[1], value, depth);
        }
        json.WriteEndObject();
    }

    private void WriteValue(ProtoField field, ReadOnlySpan<WireValue> parts, int depth)
    {
        _limit.Check();
        if (field.Message is { } message) WriteMessage(message, parts, depth + 1);
        else WriteScalar(field, parts is [.., var last] ? last : default);
    }

    private void WriteScalar(ProtoField field, WireValue value)
    {
        switch (field.Type)
        {
            case ProtoType.Bytes: json.WriteBase64StringValue(value.Bytes.Span); break;
            case ProtoType.String when Utf8.IsValid(value.Bytes.Span): json.WriteStringValue(value.Bytes.Span); break;
            case ProtoType.Bool: json.WriteBooleanValue(value.Bits != 0); break;
            case ProtoType.Int32 or ProtoType.SFixed32: json.WriteNumberValue((int)value.Bits); break;
            case ProtoType.UInt32 or ProtoType.Fixed32: json.WriteNumberValue((uint)value.Bits); break;
            case ProtoType.SInt32: json.WriteNumberValue(Scalars.Unzigzag((uint)value.Bits)); break;
            case ProtoType.Enum when WellKnownTypes.IsNull(field): json.WriteNullValue(); break;
            case ProtoType.Enum when !field.Enum!.Names.ContainsKey((int)value.Bits): json.WriteNumberValue((int)value.Bits); break;
            case ProtoType.Float when BitConverter.UInt32BitsToSingle((uint)value.Bits) is var single && float.IsFinite(single):
                json.WriteNumberValue(single);
                break;
            case ProtoType.Double when BitConverter.UInt64BitsToDouble(value.Bits) is var real && double.IsFinite(real):
                json.WriteNumberValue(real);
                break;
            default: json.WriteStringValue(TextOf(field, value)); break;
        }
    }
}
