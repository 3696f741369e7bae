using System.Text;
using System.Text.Unicode;
using Sluice.Operations.Records;
using Sluice.Pipes.Lake.Columns;
using Sluice.Pipes.Lake.Delta;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake;

/// <summary>
/// A Parquet file with a row for each record, for a lake or an export. Whatever the columns can't hold of a value, <c>_raw</c> has.
/// </summary>
internal sealed class RecordFile
{
    private readonly ParquetFile _file;
    private readonly Dictionary<LakeType, (JsonShredder Shredder, Column[] Unfilled)> _shredders = new(ReferenceEqualityComparer.Instance);
    private readonly GroupColumn _values;
    private readonly NumberColumn<int> _partition;
    private readonly NumberColumn<long> _offset;
    private readonly NumberColumn<long> _timestamp;
    private readonly BytesColumn _key;
    private readonly GroupColumn _headers;
    private readonly BytesColumn _raw;
    private readonly BytesColumn _error;

    /// <param name="output">Gets the file. It stays open.</param>
    /// <param name="columns">The <see cref="RowType.Columns"/> that have admitted all values of the file.</param>
    public RecordFile(Stream output, LakeType columns)
    {
        _file = new ParquetFile(output, columns);
        Column[] all = _file.Root.Children;
        _values = new GroupColumn(_file.Root.Place, Array.FindAll(all, static column => !RowType.IsFixed(column.Place.Field)));
        _partition = Find<NumberColumn<int>>("_partition");
        (_offset, _timestamp) = (Find<NumberColumn<long>>("_offset"), Find<NumberColumn<long>>("_timestamp"));
        (_key, _raw, _error) = (Find<BytesColumn>("_key"), Find<BytesColumn>("_raw"), Find<BytesColumn>("_error"));
        _headers = Find<GroupColumn>("_headers");

        T Find<T>(string name)
            where T : Column => (T)all.First(column => column.Name == name);
    }

    public LakeType Columns => _file.Root.Type;

    /// <inheritdoc cref="ParquetFile.Chunks"/>
    public long Chunks => _file.Chunks;

    /// <summary>The number of rows that have an <c>_error</c>.</summary>
    public long ErrorCount { get; private set; }

    /// <param name="record">The record, whose value is decoded in <see cref="Schemas.JsonView.Whole"/>.</param>
    /// <param name="type">What <see cref="RowType.Admit"/> has returned for its value.</param>
    public void Add(in DecodedRecord record, LakeType? type)
    {
        StoredRecord stored = record.Stored;
        bool isComplete = AddValue(record.Value, type, out string? error);
        _raw.Add(stored.Value, isNull: isComplete, repetition: 0);
        _error.Add(error is null ? [] : Encoding.UTF8.GetBytes(error), error is null, repetition: 0);
        if (error is not null) ErrorCount++;

        _partition.Add(stored.Partition, repetition: 0);
        _offset.Add(stored.Offset, repetition: 0);
        if (stored.TimestampMs is < 0 or > ScalarText.MaxMilliseconds) _timestamp.AddNull(repetition: 0);
        else _timestamp.Add(stored.TimestampMs * TimeSpan.MicrosecondsPerMillisecond, repetition: 0);
        _key.Add(stored.Key, stored.KeyIsNull, repetition: 0);
        AddHeaders(stored.Headers);
        _file.EndRow();
    }

    /// <summary>Writes the rest of the file, and returns its statistics for Delta's log.</summary>
    public string Finish()
    {
        _file.Finish();
        return DeltaLog.Format(_file.Summarize());
    }

    /// <summary>Returns true if the columns have all of the value.</summary>
    private bool AddValue(scoped in ShownField value, LakeType? type, out string? error)
    {
        error = null;
        if (type is null)
        {
            _values.AddNull(repetition: 0);
            if (!value.IsNull) error = value.Problem ?? $"It names no schema{(Utf8.IsValid(value.Text) ? "" : ", and is no UTF-8 text")}.";
            return value.IsNull;
        }
        try
        {
            if (!_shredders.TryGetValue(type, out var target)) _shredders[type] = target = Bind(type);
            foreach (Column column in target.Unfilled) column.AddNull(repetition: 0);
            if (value.Kind == ShownAs.SchemaJson) return target.Shredder.Add(value.Text);
            ((LeafColumn)target.Shredder.Column).AddText(value.Text, repetition: 0);
            return true;
        }
        catch (FormatException misfit)
        {
            _file.ClearRow();
            _values.AddNull(repetition: 0);
            error = misfit.Message;
            return false;
        }
    }

    private (JsonShredder Shredder, Column[] Unfilled) Bind(LakeType type)
    {
        if (type.Kind == LakeKind.Struct) return (new JsonShredder(type, _values), []);
        Column whole = _values.Children.First(static column => column.Name == RowType.WholeValue);
        return (new JsonShredder(type, whole), [.. _values.Children.Except([whole])]);
    }

    private void AddHeaders(HeaderCursor header)
    {
        Column[] parts = ((GroupColumn)_headers.Children[0]).Children;
        int repetition = 0;
        for (; header.Read(); repetition = 1)
        {
            ReadOnlySpan<byte> name = header.Name;
            ((BytesColumn)parts[0]).AddText(Utf8.IsValid(name) ? name : Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(name)), repetition);
            ((BytesColumn)parts[1]).Add(header.Value, header.ValueIsNull, repetition);
            for (int added = 2; added < parts.Length; added++) parts[added].AddNull(repetition);
        }
        if (repetition == 0) _headers.AddEmpty(repetition);
    }
}
