using System.Buffers.Binary;
using System.Net;
using System.Text;
using Sluice.Operations.Schemas;
using Sluice.Serialization;

namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>Debezium's form in Avro, behind the frame that names a schema of the registry.</summary>
internal sealed class AvroFormat(TableShape table, RegistryAccess registry) : IRecordFormat
{
    private const int NullBranch = 0, ValueBranch = 1, TextBranch = 2;

    private readonly AvroSchemas _schemas = new(table);
    private readonly AvroValues _values = new();
    private readonly byte[] _source = EncodeStrings("postgresql", table.Pipe, table.Database, table.Name.Schema, table.Name.Table);
    private int? _valueId, _emptyKeyId;
    private int _keyId;
    private bool _needsEmptyKey;

    /// <summary>Returns the newest Avro schema of a topic's values, or null.</summary>
    public static async Task<string?> FindLatestAsync(RegistryAccess registry, string topic, CancellationToken cancellation)
    {
        try
        {
            RegistrySchema latest = (await registry.UseAsync(client => client.GetLatestAsync($"{topic}-value", cancellation))).Schema;
            return latest.Format == SchemaFormat.Avro ? latest.Text : null;
        }
        catch (SchemaRegistryException missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public string NameOf(int column) => _schemas.NameOf(column);

    public bool TryWrite(in RowChange change, long nowMs, ByteBuffer key, ByteBuffer value)
    {
        _needsEmptyKey = change.Keyed is null && _emptyKeyId is null;
        if (_needsEmptyKey || _valueId is null) return false;
        WriteFrame(_valueId.Value, value);
        WriteRow(change.Before, change.IsBeforeComplete, value);
        WriteRow(change.After, isComplete: true, value);
        value.Add(_source);
        AvroValues.WriteLong(change.Time, value);
        AvroValues.WriteBytes(change.TransactionId == 0 ? "true"u8 : "false"u8, value);
        AvroValues.WriteLong(change.TransactionId == 0 ? NullBranch : ValueBranch, value);
        if (change.TransactionId != 0) AvroValues.WriteLong(change.TransactionId, value);
        AvroValues.WriteLong(change.Lsn, value);
        AvroValues.WriteBytes([(byte)change.Operation], value);
        AvroValues.WriteLong(nowMs, value);

        WriteFrame(change.Keyed is null ? _emptyKeyId!.Value : _keyId, key);
        foreach (int column in change.Keyed is null ? [] : table.Key) WriteColumn(change.Keyed!, column, key);
        return _valueId is not null;
    }

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        if (_schemas.FindSharedName() is { } name)
        {
            throw new CommandFailedException(
                $"Two columns of {table.Name} would be {name} in Avro, whose names have only ASCII letters, digits and underscores.\n"
                + "Use --format json for this table.");
        }
        if (_needsEmptyKey) _emptyKeyId = await RegisterAsync("truncation", AvroSchemas.EmptyKey, cancellation);
        if (_valueId is not null) return;
        if (await FindLatestAsync(registry, table.Topic, cancellation) is { } latest) _schemas.WidenAs(latest);
        _keyId = await RegisterAsync("key", _schemas.Key, cancellation);
        _valueId = await RegisterAsync("value", _schemas.Value, cancellation);
    }

    private static byte[] EncodeStrings(params string[] texts)
    {
        var output = new ByteBuffer();
        foreach (string text in texts) AvroValues.WriteBytes(Encoding.UTF8.GetBytes(text), output);
        return output.Span.ToArray();
    }

    private static void WriteFrame(int schemaId, ByteBuffer output)
    {
        output.Add('\0');
        BinaryPrimitives.WriteInt32BigEndian(output.GetRoom(sizeof(int)), schemaId);
        output.Length += sizeof(int);
    }

    private void WriteRow(Row? row, bool isComplete, ByteBuffer output)
    {
        AvroValues.WriteLong(row is null ? NullBranch : ValueBranch, output);
        for (int column = 0; row is not null && column < row.Count; column++)
        {
            if (isComplete || table.Key.Contains(column)) WriteColumn(row, column, output);
            else AvroValues.WriteLong(NullBranch, output);
        }
    }

    private void WriteColumn(Row row, int index, ByteBuffer output)
    {
        (Cell cell, Column column, int start) = (row.CellOf(index), table.Columns[index], output.Length);
        bool isNull = cell is Cell.Null or Cell.Dropped;
        AvroValues.WriteLong(isNull ? NullBranch : ValueBranch, output);
        if (isNull || (cell == Cell.Text && _values.TryWrite(column, row[index], output))) return;

        // As in Debezium, a column of text or bytes holds the placeholder in its own type.
        bool takesPlaceholder = AvroSchemas.IsText(column) || column is { Kind: ValueKind.Bytes, IsArray: false };
        if (!takesPlaceholder)
        {
            if (!_schemas.Widened[index]) (_schemas.Widened[index], _valueId) = (true, null);
            output.Length = start;
            AvroValues.WriteLong(TextBranch, output);
        }
        AvroValues.WriteBytes(cell == Cell.Text ? row[index] : Placeholders.Utf8, output);
    }

    private async Task<int> RegisterAsync(string part, string schema, CancellationToken cancellation)
    {
        string subject = $"{table.Topic}-{part}";
        try
        {
            return await registry.UseAsync(client => client.RegisterAsync(subject, new(schema, SchemaFormat.Avro), cancellation));
        }
        catch (SchemaRegistryException refusal) when (refusal.StatusCode == HttpStatusCode.Conflict)
        {
            throw new CommandFailedException(
                $"The columns of {table.Name} have changed in a way that the subject {subject} doesn't allow.\n{refusal.Error.Reason}\n"
                + "If the topic's readers are ready for the change, set the subject's compatibility to NONE, and start the pipe again.");
        }
    }
}
