using Sluice.Operations.Records.Files;
using Sluice.Operations.Schemas;
using Sluice.Schemas;
using Record = Sluice.ProducerRecord<System.ReadOnlyMemory<byte>?, System.ReadOnlyMemory<byte>?>;

namespace Sluice.Operations.Records.Writing;

/// <summary>
/// Turns what a row or a line says into a record, by the encodings that the user has chosen or else by the schemas that the row names. A
/// row that nobody has edited gives the bytes that were exported, with the ids that its schemas have here.
/// </summary>
/// <param name="topic">The topic that gets the records.</param>
/// <param name="schemas">Finds the encoders.</param>
/// <param name="keys">What the user has said about the keys.</param>
/// <param name="values">The same for the values.</param>
internal sealed class RecordEncoder(string topic, EncoderCatalog schemas, FieldEncoding keys, FieldEncoding values)
{
    public FieldEncoding Keys => keys;

    public FieldEncoding Values => values;

    /// <summary>Returns a record without a partition, which is valid until the next call.</summary>
    /// <exception cref="FormatException">The key or the value doesn't fit.</exception>
    public Record Encode(in WrittenRecord row)
    {
        Headers? headers = row.Headers;
        ReadOnlyMemory<byte>? key = Encode(row.Key, keys, FieldNames.Key, ref headers);
        ReadOnlyMemory<byte>? value = Encode(row.Value, values, FieldNames.Value, ref headers);
        return new Record(topic, key, value) { Headers = headers, Timestamp = row.Timestamp };
    }

    /// <summary>Passes over a row. Later ones may need the schemas that it defines.</summary>
    public void Skip(in WrittenRecord row)
    {
        schemas.Learn(row.Key, MessageComponentType.Key);
        schemas.Learn(row.Value, MessageComponentType.Value);
    }

    /// <summary>The frame that the field had is unknown to a local schema, and may choose another message than the first.</summary>
    private static ReadOnlyMemory<byte> EncodeEdited(LocalSchema schema, byte[] stored, ReadOnlyMemory<byte> text, FieldNames names)
    {
        DecodedField before = new LocalDecoder(schema, JsonView.Shown).Decode(stored);
        return before.Problem is null
            ? FieldEncoder.For(before, names.Part).EncodeBehind(stored.AsSpan(0, before.PayloadStart), text)
            : new FieldEncoder(schema, names.Part).Encode(text);
    }

    private static ReadOnlyMemory<byte> EncodeById(
        WrittenField field, ReadOnlyMemory<byte> text, FieldEncoder encoder, FieldNames names, ref Headers? headers)
    {
        WriterSchemaId? inHeader = FieldFrames.FindInHeader(headers, names);
        byte[]? unedited = field.FindUnedited();
        if (inHeader is not null && inHeader == encoder.IdOfRows && FieldFrames.HeaderNamesMessage(headers!, names, encoder.MessagePath))
        {
            headers = FieldFrames.ReplaceInHeader(headers!, names, encoder.Id);
            return unedited ?? encoder.EncodePayload(text);
        }
        if (inHeader is not null || encoder.Id.Guid is not null) headers = encoder.Mark(headers);
        bool hasOwnFrame = FieldDecoder.HasId(unedited) && SchemaFrame.ReadId(unedited) == encoder.IdOfRows.Number;
        return hasOwnFrame ? FieldFrames.Replace(unedited, encoder.Id) : encoder.Encode(text);
    }

    private ReadOnlyMemory<byte>? Encode(WrittenField field, FieldEncoding chosen, FieldNames names, ref Headers? headers)
    {
        schemas.Learn(field, names.Part);
        if (field.Text is not { } text) return default(ReadOnlyMemory<byte>?);
        bool isSizedByRow = chosen.Type is "integer" or "float" && NumberType.Find(field.Schema ?? "") is not null;
        if (chosen.Type is { } type && !isSizedByRow)
            return field.Bytes is { } plain ? PlainText.Encode(type, plain, names.Content.Value) : field.Bytes;
        bool isOfFile = field.Schema?.StartsWith(EncoderCatalog.FilePrefix, StringComparison.Ordinal) == true;
        FieldEncoder? encoder = schemas.Find(chosen, names.Part);
        if (encoder is not null && !(isOfFile && encoder.Local is not null))
        {
            headers = encoder.Mark(headers);
            return encoder.Encode(text);
        }
        if (field.Schema is null) return text;
        if (!field.Schema.StartsWith(EncoderCatalog.IdPrefix, StringComparison.Ordinal) && field.FindUnedited() is { } bytes) return bytes;
        encoder ??= schemas.Find(field, names.Part);
        if (encoder.Local is { } local && field.Stored is { } stored) return EncodeEdited(local, stored, text, names);
        return encoder.Id == default ? encoder.Encode(text) : EncodeById(field, text, encoder, names, ref headers);
    }
}
