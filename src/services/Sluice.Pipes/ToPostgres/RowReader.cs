using System.Text.Json;
using Sluice.Operations.Records;
using Sluice.Pipes.Sinks;
using Sluice.Schemas;
using Sluice.Serialization;
using Cell = System.ReadOnlyMemory<byte>?;

namespace Sluice.Pipes.ToPostgres;

/// <summary>Decides what each record does to a table, and adds that to a <see cref="RowBatch"/>. It does no I/O.</summary>
internal sealed class RowReader
{
    private const int MaxShapes = 1000;

    private readonly TargetTable _table;
    private readonly CellWriter _writer = new();
    private readonly RowCells _row;
    private readonly RowCells _oldRow;
    private readonly Dictionary<string, RowShape> _shapes = [];
    private readonly char[] _shapeName;
    private readonly bool _hasEnvelopeColumns;
    private readonly bool _storesEnvelopes;
    private bool _isFaultElsewhere; // The current record is not to blame if it is refused.

    public RowReader(TargetTable table, bool ignoresUnknownFields)
    {
        var fields = new FieldMap(table);
        (_table, Batch, _shapeName) = (table, new RowBatch(table), new char[table.Columns.Length + 1]);
        _row = new RowCells(table, fields, _writer, ignoresUnknownFields);
        _oldRow = new RowCells(table, new FieldMap(table), _writer, ignoresUnknownFields);
        _hasEnvelopeColumns = fields.HasColumn("op") && fields.HasColumn("after");
        bool takesWholeEnvelope = ignoresUnknownFields || (fields.HasColumn("source") && fields.HasColumn("ts_ms"));
        _storesEnvelopes = _hasEnvelopeColumns && takesWholeEnvelope;
    }

    public RowBatch Batch { get; }

    /// <summary>The size of the batch's records.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if the batch has a record whose late replay would overwrite newer rows.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>True if the topic has had a change record. Its tombstones and undecodable values then count as changes.</summary>
    public bool HasSeenChanges { get; set; }

    public void Clear()
    {
        Batch.Clear();
        _writer.Clear();
        (Bytes, HasChanges) = (0, false);
        if (_shapes.Count > MaxShapes) _shapes.Clear();
    }

    /// <param name="record">The record.</param>
    /// <param name="partitions">How many partitions its topic has.</param>
    public Refusal? Add(in DecodedRecord record, int partitions)
    {
        if (record.Value.Problem is { } problem)
            return new Refusal(HasSeenChanges ? RefusalKind.Blocks : RefusalKind.BadRecord, $"Its value can't be decoded. {problem}");
        bool isChange = record.Value.IsNull && HasSeenChanges;
        _isFaultElsewhere = false;
        try
        {
            ReadOnlySpan<byte> json = ReadJson(record.Value);
            ChangeEnvelope change = _storesEnvelopes ? default : ChangeEnvelope.Read(json, RowCells.JsonOptions);

            // An audit table has the columns of a change. Its plain records differ from the changes of its rows only by the source.
            if (_hasEnvelopeColumns && !change.HasSource) change = default;
            isChange |= change.Operation != 0;
            HasSeenChanges |= isChange;
            _writer.HasJsonAsText = isChange && IsAvro(record.Value);
            if (change.Operation == 't' && partitions > 1) return RefuseTruncation();

            if (record.Value.IsNull) AddDelete(before: [], record.Key, isChange: false);
            else if (isChange) AddChange(change, record);
            else AddPlain(json, record.Key);
            (Bytes, HasChanges) = (Bytes + json.Length + record.Stored.Key.Length, HasChanges || isChange);
            return null;
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            bool blocks = isChange || _isFaultElsewhere;
            string reason = e is FormatException ? e.Message : $"It is not valid JSON. {e.Message}";
            return new Refusal(blocks ? RefusalKind.Blocks : RefusalKind.BadRecord, reason);
        }
    }

    private static bool IsAvro(in ShownField field) => field.BySchema is { Schema.Language: SchemaLanguage.Avro };

    private static Refusal RefuseTruncation() => new(
        RefusalKind.Stops,
        "It truncates the table, but the topic has several partitions. So the truncation has no order against the records of the others."
        + "\nReplicate the table through a topic with one partition, and start the pipe again under a new name.");

    private ReadOnlySpan<byte> ReadJson(scoped in ShownField field)
    {
        _writer.IsAvro = IsAvro(field);
        return field.Text;
    }

    private void AddPlain(ReadOnlySpan<byte> json, in ShownField key)
    {
        _row.ReadRow(json, unavailable: []);
        CompleteKey(key);
        Batch.Add(FindShape(RowAction.Write, _row), _row.Cells, _row.Key, isChange: false);
    }

    private void AddChange(ChangeEnvelope change, in DecodedRecord record)
    {
        if (change.Operation == 't') Batch.Add(FindShape(RowAction.DeleteAll, _row), [], key: null, isChange: true);
        else if (change.Operation == 'd') AddDelete(change.Before, record.Key, isChange: true);
        else AddWrite(change, record.Key, Placeholders.ReadHeader(record.Stored.Headers.FindLast(Placeholders.Header)));
    }

    private void AddWrite(ChangeEnvelope change, in ShownField recordKey, string[]? unavailable)
    {
        // A copy of a table has all values, so there the placeholder's text is somebody's data.
        _row.ReadRow(change.After.IsEmpty ? "null"u8 : change.After, change.Operation == 'r' ? [] : unavailable);
        if (change.Operation == 'u' || _row.HasPlaceholder) RequireKey("An update");

        // The value is read to its end first, because decoding the record's key can reuse its buffer.
        bool hasOldRow = change.Operation == 'u' && !change.Before.IsEmpty;
        if (hasOldRow)
        {
            _oldRow.Clear();
            _oldRow.ReadKeyFields(change.Before);
        }
        CompleteKey(recordKey);
        Cell key = _row.Key;
        if (_row.HasPlaceholder && key is null) throw new FormatException($"It lacks a column of the primary key of {_table.Name}.");

        // The source sends a change of its own key as a delete and an insert, but this table's key can be another.
        Cell oldKey = hasOldRow ? _oldRow.Key : default;
        if (oldKey is { } old && key is { } now && !old.Span.SequenceEqual(now.Span))
            Batch.Add(FindShape(RowAction.Delete, _oldRow), _oldRow.Cells, old, isChange: true);
        Batch.Add(FindShape(_row.HasPlaceholder ? RowAction.Update : RowAction.Write, _row), _row.Cells, key, isChange: true);
    }

    private void AddDelete(ReadOnlySpan<byte> before, in ShownField recordKey, bool isChange)
    {
        RequireKey(isChange ? "A delete" : "A tombstone");
        _oldRow.Clear();
        if (!before.IsEmpty) _oldRow.ReadKeyFields(before);
        if (_oldRow.Key is null) _oldRow.ReadRecordKey(DecodeKey(recordKey));
        if (_oldRow.Key is not { } key)
        {
            string columns = string.Join(", ", _table.Key.Select(index => _table.Columns[index].Quoted));
            throw new FormatException($"It deletes a row, but its key lacks the primary key of {_table.Name}: {columns}.");
        }
        Batch.Add(FindShape(RowAction.Delete, _oldRow), _oldRow.Cells, key, isChange);
    }

    private ShownField DecodeKey(ShownField key)
    {
        _isFaultElsewhere = key.BySchema is { IsRegistryFault: true };
        return key with { Text = ReadJson(key) };
    }

    /// <summary>Many topics have a row's id only in the record's key. A write must use that id, because a tombstone does.</summary>
    private void CompleteKey(in ShownField recordKey)
    {
        if (recordKey.IsNull || !LacksKeyColumn()) return;
        ShownField key = DecodeKey(recordKey);
        bool isBare = key.Problem is null && !RowCells.IsObject(key.Text);
        TargetColumn? column = _table.Key is [int only] ? _table.Columns[only] : null;
        if (!isBare || column is not { HasDefault: true })
        {
            _row.ReadRecordKey(key);
            return;
        }

        // The key may be the row's id, or that of a customer with many rows. A wrong guess would repeat rows, or overwrite them.
        if (!column.MayHold(key.Text)) return;
        _isFaultElsewhere = true;
        string removal = column.IsIdentity ? "IDENTITY" : "DEFAULT";
        throw new FormatException($"Its value lacks {column.Quoted}, which could be the record's key or the column's default.\n"
            + $"If the key identifies the row, run: ALTER TABLE {_table.Name} ALTER {column.Quoted} DROP {removal};\n"
            + "If each record is a new row, replace the primary key with a UNIQUE constraint.");
    }

    private bool LacksKeyColumn()
    {
        foreach (int index in _table.Key)
        {
            if (!_row.IsGiven[index]) return true;
        }
        return false;
    }

    private void RequireKey(string what)
    {
        if (_table.Key is []) throw new FormatException($"{what} needs a primary key to find its row, but {_table.Name} has none.");
    }

    /// <summary>A missing column without a default is written as null, so that records with optional fields share a statement.</summary>
    private RowShape FindShape(RowAction action, RowCells row)
    {
        _shapeName[^1] = (char)action;
        for (int index = 0; index < _table.Columns.Length; index++)
        {
            bool isSent = action switch
            {
                RowAction.Write => row.IsGiven[index] || !_table.Columns[index].HasDefault,
                RowAction.DeleteAll => false,
                _ => row.IsGiven[index],
            };
            _shapeName[index] = isSent ? 'y' : 'n';
        }
        if (_shapes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(_shapeName, out RowShape? known)) return known;
        int[] columns = [.. Enumerable.Range(0, _table.Columns.Length).Where(index => _shapeName[index] == 'y')];
        return _shapes[new string(_shapeName)] = new RowShape(_table, action, columns);
    }
}
