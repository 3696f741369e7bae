using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Sluice.Serialization.Json;

namespace Sluice.Serialization;

/// <summary>Reads and writes Debezium's envelope in JSON. The rows within go through the application's serde.</summary>
internal sealed class RowChangeSerde<T>(ISerde<T> rows) : ISerde<Change<T>>
{
    /// <summary>The letters of the operations, in the order of <see cref="ChangeOperation"/>.</summary>
    private const string Letters = "?rcudt";

    /// <summary>Reads a row that lacks columns for a good reason, even if the type's members are <c>required</c>.</summary>
    private ISerde<T> PartialRows => field ??=
        rows is JsonSerde<T> { Contracts.Given: { } given } ? new SerdeRegistry().UseJson(AllowMissingColumns(given)).Get<T>() : rows;

    public Change<T> Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
    {
        if (isNull) return default;
        if (data is [0, ..]) throw new JsonException("Change<T> reads JSON, but the record has a registry's schema, such as one in Avro.");
        var reader = new Utf8JsonReader(data, new JsonReaderOptions { MaxDepth = int.MaxValue });
        ReadOnlySpan<byte> before = [], after = [];
        int operation = 0;
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("before"u8)) before = ReadValue(ref reader, data);
            else if (reader.ValueTextEquals("after"u8)) after = ReadValue(ref reader, data);
            else if (!reader.ValueTextEquals("op"u8)) reader.Skip();
            else if (ReadValue(ref reader, data) is [(byte)'"', var letter, _]) operation = Letters.IndexOf((char)letter);
        }
        if (operation <= 0) throw new JsonException("The record is no change of a row, because its \"op\" is not r, c, u, d or t.");

        var change = new Change<T>
        {
            Operation = (ChangeOperation)operation, Before = before.IsEmpty ? default : PartialRows.Deserialize(before, false, context),
        };
        if (after.IsEmpty) return change;
        return after.IndexOf(Placeholders.Utf8) < 0
            ? change with { After = rows.Deserialize(after, false, context) }
            : ReadIncomplete(change, after, context);
    }

    /// <summary>Lets the tests of an application write the records that its listener reads.</summary>
    public void Serialize(Change<T> data, IBufferWriter<byte> writer, SerializationContext context)
    {
        if (data.Operation is < ChangeOperation.Read or > ChangeOperation.Truncate)
            throw new ArgumentException("The change has no Operation.", nameof(data));
        WriteRow("{\"before\":"u8, data.Before);
        WriteRow(",\"after\":"u8, data.After);
        writer.Write([.. ",\"op\":\""u8, (byte)Letters[(int)data.Operation], .. "\"}"u8]);

        void WriteRow(ReadOnlySpan<byte> label, T? row)
        {
            writer.Write(label);
            if (row is null or JsonElement { ValueKind: JsonValueKind.Undefined }) writer.Write("null"u8);
            else rows.Serialize(row, writer, new SerializationContext(context.Component, context.Topic));
        }
    }

    /// <summary>Returns the JSON of the current member's value, or nothing for null.</summary>
    private static ReadOnlySpan<byte> ReadValue(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> data)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null) return [];
        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        return data[start..(int)reader.BytesConsumed];
    }

    /// <summary>
    /// Where the writer omits members, an unknown column is no sign that a missing one was renamed. A row that has none of the type's
    /// members still fails, so a delete with a renamed key is not read as the delete of the key 0.
    /// </summary>
    private static JsonSerializerOptions AllowMissingColumns(JsonSerializerOptions given) => new(given)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        TypeInfoResolver = given.TypeInfoResolver!.WithAddedModifier(RequireNothing),
    };

    private static void RequireNothing(JsonTypeInfo contract)
    {
        foreach (JsonPropertyInfo member in contract.Properties) member.IsRequired = false;
    }

    /// <summary>The placeholder is a string whatever the column's type, so it is left out for the members that can't take one.</summary>
    private Change<T> ReadIncomplete(Change<T> change, ReadOnlySpan<byte> after, SerializationContext context)
    {
        if (JsonNode.Parse(after, documentOptions: new() { MaxDepth = int.MaxValue }) is not JsonObject row)
            throw new JsonException("The record's \"after\" is not an object.");
        IEnumerable<string> marked = row.Where(static column => column.Value is JsonValue text && $"{text}" == Placeholders.Text)
            .Select(static column => column.Key);
        if (context.Headers?.TryGetLast(Placeholders.Header, out Header header) == true)
            marked = Placeholders.ReadHeader(header.Value.Span) ?? marked;
        string[] missing = [.. marked];
        if (missing is []) return change with { After = rows.Deserialize(after, false, context) };
        foreach (string column in missing) row.Remove(column);
        T best = Read();
        foreach (string column in missing)
        {
            row[column] = Placeholders.Text;
            try
            {
                best = Read();
            }
            catch (JsonException)
            {
                row.Remove(column);
            }
        }
        return change with { After = best, UnavailableColumns = missing };

        T Read() => PartialRows.Deserialize(System.Text.Encoding.UTF8.GetBytes(row.ToJsonString()), false, context);
    }
}
