using System.Buffers;
using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>Spreads JSON values of one type over the leaves of a column. The column may have more fields than the type.</summary>
internal sealed class JsonShredder
{
    /// <summary>Each element of an array takes memory in each leaf below it, so a small record can stand for very much.</summary>
    private const long MaxBytes = 128 << 20;

    private readonly LakeType _source;
    private readonly JsonShredder[] _children;
    private readonly byte[][] _names;
    private readonly Dictionary<string, int> _indexes;
    private readonly Column[] _unfilled;
    private readonly bool[] _isFilled;
    private readonly List<ulong> _keyHashes = [];
    private byte[] _text = [];

    /// <param name="source">The type of the values.</param>
    /// <param name="column">A column into which that type has been merged.</param>
    public JsonShredder(LakeType source, Column column)
    {
        // Another version of the schema may have made the column.
        if (column.Type.Spelling == Spelling.Json) source = LakeType.JsonText with { Wrapper = source.Wrapper };
        else if (source.IsEmptyRecord && column is GroupColumn) source = LakeType.Struct() with { Wrapper = source.Wrapper };
        (_source, Column) = (source, column);
        var columns = ((column as GroupColumn)?.Children ?? []).ToDictionary(static child => child.Name);
        _children = [.. source.Children.Select(field => new JsonShredder(field.Type, columns[field.Name]))];
        _names = [.. source.Children.Select(static field => Encoding.UTF8.GetBytes(field.Source))];
        _indexes = source.Children.Index().ToDictionary(static one => one.Item.Source, static one => one.Index);
        _unfilled = [.. columns.Values.Except(_children.Select(static child => child.Column))];
        _isFilled = new bool[_children.Length];
    }

    public Column Column { get; }

    /// <summary>Adds the value of one row. Returns false if the value has members that its type lacks, which are left out.</summary>
    /// <exception cref="FormatException">The value doesn't fit its type. The leaves may have got a part of it.</exception>
    public bool Add(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = JsonBuffer.MaxDepth });
        try
        {
            reader.Read();
            return Add(ref reader, json, repetition: 0);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private bool Add(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, int repetition)
    {
        if (_source.Wrapper is null || !IsWrapped(reader)) return AddValue(ref reader, json, repetition);
        reader.Read();
        reader.Read();
        bool isComplete = AddValue(ref reader, json, repetition);
        reader.Read();
        return isComplete;
    }

    private bool IsWrapped(Utf8JsonReader ahead)
    {
        if (ahead.TokenType != JsonTokenType.StartObject) return false;
        ahead.Read();
        return ahead.TokenType == JsonTokenType.PropertyName && ahead.ValueTextEquals(_source.Wrapper);
    }

    private bool AddValue(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, int repetition)
    {
        switch (reader.TokenType, _source.Kind)
        {
            case (JsonTokenType.Null, _):
                Column.AddNull(repetition);
                return true;
            case (JsonTokenType.StartObject, LakeKind.Struct):
                return AddFields(ref reader, json, repetition);
            case (JsonTokenType.StartArray, LakeKind.Array) or (JsonTokenType.StartObject, LakeKind.Map):
                return AddElements(ref reader, json, repetition);
            case (_, LakeKind.Struct or LakeKind.Array or LakeKind.Map):
                throw new FormatException($"{(Column.Name is "" ? "The value" : $"\"{Column.Name}\"")} is no {_source}.");
            default:
                ((LeafColumn)Column).AddText(ReadText(ref reader, json), repetition);
                return true;
        }
    }

    private bool AddFields(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, int repetition)
    {
        bool isComplete = true;
        Array.Clear(_isFilled);
        for (int next = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            // Members nearly always come in the order of their schema.
            bool isNext = next < _names.Length && reader.ValueTextEquals(_names[next]);
            int index = isNext ? next : _indexes.GetValueOrDefault(reader.GetString()!, -1);
            reader.Read();
            if (index < 0 || _isFilled[index])
            {
                reader.Skip();
                isComplete = false;
                continue;
            }
            (_isFilled[index], next) = (true, index + 1);
            isComplete &= _children[index].Add(ref reader, json, repetition);
        }
        for (int index = 0; index < _children.Length; index++)
        {
            if (!_isFilled[index]) _children[index].Column.AddNull(repetition);
        }
        foreach (Column column in _unfilled) column.AddNull(repetition);
        return isComplete;
    }

    private bool AddElements(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, int repetition)
    {
        bool isComplete = true, isEmpty = true;
        _keyHashes.Clear();
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            if (Column.Place.Meter.Bytes > MaxBytes) throw new FormatException($"\"{Column.Name}\" has too many elements for one row.");
            if (_source.Kind == LakeKind.Map)
            {
                _keyHashes.Add(XxHash3.HashToUInt64(reader.ValueSpan));
                _children[0].Add(ref reader, json, repetition);
                reader.Read();
            }
            isComplete &= _children[^1].Add(ref reader, json, repetition);
            (repetition, isEmpty) = (Column.Place.Depth + 1, false);
        }
        if (isEmpty) ((GroupColumn)Column).AddEmpty(repetition);
        return HasKeyTwice() ? throw new FormatException($"\"{Column.Name}\" has a key twice.") : isComplete;
    }

    /// <summary>Avro's encoding allows that, but one such map makes DuckDB fail on each query of its column.</summary>
    private bool HasKeyTwice()
    {
        _keyHashes.Sort();
        for (int index = 1; index < _keyHashes.Count; index++)
        {
            if (_keyHashes[index] == _keyHashes[index - 1]) return true;
        }
        return false;
    }

    /// <summary>The result is valid until the next call.</summary>
    private ReadOnlySpan<byte> ReadText(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        int start = (int)reader.TokenStartIndex;
        if (_source.Spelling == Spelling.Json || reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
        {
            reader.Skip();
            return json[start..(int)reader.BytesConsumed];
        }
        int length = reader.ValueSpan.Length;
        if (_source.Spelling == Spelling.Plain && !reader.ValueIsEscaped) return json.Slice(start + 1, length);

        if (_text.Length < length) _text = new byte[length];
        Span<byte> text = _text.AsSpan(0, reader.CopyString(_text));
        if (_source.Spelling == Spelling.Latin1) return text[..Encoding.Latin1.GetBytes(Encoding.UTF8.GetString(text), text)];
        if (_source.Spelling == Spelling.Plain) return text;
        bool isBase64 = Base64.DecodeFromUtf8InPlace(text, out int count) == OperationStatus.Done;
        return isBase64 ? text[..count] : throw new FormatException($"\"{Column.Name}\" is not Base64.");
    }
}
