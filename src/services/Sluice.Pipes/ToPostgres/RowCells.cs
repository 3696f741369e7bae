using System.Text.Json;
using Sluice.Operations.Records;
using Sluice.Serialization;
using Cell = System.ReadOnlyMemory<byte>?;

namespace Sluice.Pipes.ToPostgres;

/// <summary>
/// The cells of one row, read from a JSON object or a record's key. All methods throw a <see cref="FormatException"/> if the table can't
/// take a field, and a <see cref="JsonException"/> or an <see cref="InvalidOperationException"/> for malformed JSON.
/// </summary>
internal sealed class RowCells(TargetTable table, FieldMap fields, CellWriter writer, bool ignoresUnknownFields)
{
    /// <summary>PostgreSQL decides how deep a document may be. The reader needs no stack for the levels that it skips.</summary>
    public static readonly JsonReaderOptions JsonOptions = new() { MaxDepth = int.MaxValue };

    /// <summary>A text or null for each column of the table.</summary>
    public Cell[] Cells { get; } = new Cell[table.Columns.Length];

    /// <summary>Says for each column whether the record has a value for it, which may be null.</summary>
    public bool[] IsGiven { get; } = new bool[table.Columns.Length];

    /// <summary>True if a field had the placeholder for a value that the source didn't have. Such a column is not given.</summary>
    public bool HasPlaceholder { get; private set; }

    /// <summary>The texts of the primary key, or null unless the row has them all.</summary>
    public Cell Key => writer.Join(Cells, table.Key);

    public static bool IsObject(ReadOnlySpan<byte> key) => key.Trim(" \t\r\n"u8) is [(byte)'{', .., (byte)'}'];

    public void Clear()
    {
        Array.Clear(Cells);
        Array.Clear(IsGiven);
        HasPlaceholder = false;
    }

    /// <param name="json">The row.</param>
    /// <param name="unavailable">The fields in which a placeholder counts as one, or null for all.</param>
    public void ReadRow(ReadOnlySpan<byte> json, string[]? unavailable)
    {
        Clear();
        var reader = new Utf8JsonReader(json, JsonOptions);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) throw new FormatException("Its value is not a JSON object.");
        for (int position = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; position++)
        {
            int index = fields.Find(ref reader, position);
            if (index == FieldMap.NoColumn && !ignoresUnknownFields)
            {
                throw new FormatException($"{table.Name} has no column for the field {Excerpt(ref reader)}. "
                    + "Add the column, or use --ignore-unknown-fields.");
            }
            bool mayBeUnavailable = unavailable is not [] && unavailable?.Contains(reader.GetString()) != false;
            reader.Read();
            if (index == FieldMap.NoColumn || table.Columns[index].IsGenerated) reader.Skip();
            else if (mayBeUnavailable && SkipsPlaceholder(ref reader)) HasPlaceholder = true;
            else Set(index, ref reader, json);
        }
        reader.Read(); // This throws if anything follows the object.
    }

    /// <summary>Adds those columns of the primary key that the object has, and the row lacks.</summary>
    public void ReadKeyFields(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, JsonOptions);
        reader.Read();
        for (int position = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; position++)
        {
            int index = fields.Find(ref reader, position);
            reader.Read();
            bool isWanted = index != FieldMap.NoColumn && table.Columns[index].IsKey;
            if (isWanted && !IsGiven[index]) Set(index, ref reader, json);
            else reader.Skip();
        }
    }

    /// <summary>Does the same with a record's key. For a primary key of one column, the key may also be the bare value.</summary>
    public void ReadRecordKey(in ShownField key)
    {
        if (key.IsNull) return;
        if (key.Problem is { } problem) throw new FormatException($"Its key can't be decoded. {problem}");
        ReadOnlySpan<byte> text = key.Text.Trim(" \t\r\n"u8);
        if (IsObject(text))
        {
            ReadKeyFields(text);
            return;
        }
        if (table.Key is not [int index] || IsGiven[index]) return;
        if (key.IsJson || text is [(byte)'"', .., (byte)'"'])
        {
            var reader = new Utf8JsonReader(text, JsonOptions);
            reader.Read();
            Set(index, ref reader, text);
            reader.Read();
            return;
        }
        (Cells[index], IsGiven[index]) = (writer.WriteRaw(key.Text, table.Columns[index]), true);
    }

    private static string Excerpt(ref Utf8JsonReader reader) =>
        reader.GetString() is { Length: > 100 } name ? $"\"{name[..100]}…\"" : $"\"{reader.GetString()}\"";

    /// <summary>Debezium also writes its placeholder in base64 for bytes, and as the only element of an array.</summary>
    private static bool SkipsPlaceholder(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartArray) return IsPlaceholder(ref reader);
        Utf8JsonReader ahead = reader;
        bool beginsWithIt = ahead.Read() && IsPlaceholder(ref ahead);
        if (!beginsWithIt || !ahead.Read()) return false;
        if (ahead.TokenType != JsonTokenType.EndArray) return false;
        reader = ahead;
        return true;
    }

    /// <summary>No source writes the placeholder with escapes.</summary>
    private static bool IsPlaceholder(ref Utf8JsonReader reader) =>
        reader.ValueSpan.SequenceEqual(Placeholders.Utf8) || reader.ValueSpan.SequenceEqual(Placeholders.InBase64);

    private void Set(int index, ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        if (IsGiven[index]) throw new FormatException($"It has two fields for the column {table.Columns[index].Quoted}.");
        (Cells[index], IsGiven[index]) = (writer.Write(ref reader, json, table.Columns[index]), true);
    }
}
