namespace Sluice.Schemas.Protobuf;

/// <summary>
/// The fields of one encoded message. A field may come several times and in any order: lists grow, messages are merged, and otherwise the
/// last value counts, also within a oneof.
/// </summary>
internal sealed class MessageValues
{
    private const int MaxFirstCapacity = 16;

    // The values are sorted by the numbers of their fields, and then by their arrival.
    private WireValue[] _values;
    private ProtoField[] _fields;
    private int _count;

    public MessageValues(ProtoMessage message, ReadOnlySpan<WireValue> parts, ProtoSymbols symbols, int depth)
    {
        ProtoLimits.CheckDepth(depth, "value");
        int capacity = Math.Min(message.Fields.Count, MaxFirstCapacity);
        (_values, _fields) = (new WireValue[capacity], new ProtoField[capacity]);
        int count = 0;
        foreach (WireValue part in parts)
        {
            for (var reader = new WireReader(part.Bytes, message); !reader.IsAtEnd;)
            {
                if (++count > SchemaLimits.MaxSteps) throw SchemaLimits.Exceeded("A message is too large", SchemaLimits.MaxSteps, "fields");
                (int number, WireType type) = reader.ReadTag();
                WireValue value = reader.ReadValue(number, type, depth);
                ProtoField? field = symbols.FieldOf(message, number);
                bool isPacked = type == WireType.Length && field is { IsPackable: true };
                if (field is null || (type != field.WireType && !isPacked)) Unknown.Add((number, type, value));
                else if (!isPacked || !value.Bytes.IsEmpty) Add(field, value);
            }
        }
        if (message.Oneofs.Count > 0) DropReplacedMembers();
        Sort();
    }

    /// <summary>The fields that have a value, by number.</summary>
    public IEnumerable<(ProtoField Field, ArraySegment<WireValue> Values)> Fields => List(defaulted: []);

    /// <summary>What the schema lacks, or has with another wire type.</summary>
    public List<(int Number, WireType Type, WireValue Value)> Unknown { get; } = [];

    public ArraySegment<WireValue> this[int number]
    {
        get
        {
            int start = 0;
            while (start < _count && _fields[start].Number < number) start++;
            return ReadValues(start, number);
        }
    }

    /// <summary>The items of a repeated field, which may be packed or not.</summary>
    public static IEnumerable<WireValue> Unpack(ProtoField field, ArraySegment<WireValue> values)
    {
        foreach (WireValue value in values)
        {
            if (!field.IsPackable || value.Bytes.IsEmpty)
            {
                yield return value;
                continue;
            }
            var reader = new WireReader(value.Bytes, field);
            while (!reader.IsAtEnd) yield return reader.ReadValue(field.Number, field.WireType);
        }
    }

    /// <summary>The <see cref="Fields"/>, and those whose absence means their default, by number.</summary>
    public IEnumerable<(ProtoField Field, ArraySegment<WireValue> Values)> WithDefaults(ProtoMessage message) => List(message.Defaulted);

    public WireValue Last(int number) => this[number] is [.., var last] ? last : default;

    private IEnumerable<(ProtoField Field, ArraySegment<WireValue> Values)> List(ProtoField[] defaulted)
    {
        for (int at = 0, next = 0; at < _count || next < defaulted.Length;)
        {
            bool isDefaulted = next < defaulted.Length && (at == _count || defaulted[next].Number <= _fields[at].Number);
            ProtoField field = isDefaulted ? defaulted[next++] : _fields[at];
            ArraySegment<WireValue> values = ReadValues(at, field.Number);
            at += values.Count;
            if (isDefaulted || !(field.OmitsDefault && values[^1].IsDefault)) yield return (field, values);
        }
    }

    private ArraySegment<WireValue> ReadValues(int start, int number)
    {
        int end = start;
        while (end < _count && _fields[end].Number == number) end++;
        return new ArraySegment<WireValue>(_values, start, end - start);
    }

    private void Add(ProtoField field, WireValue value)
    {
        if (_count == _values.Length)
        {
            Array.Resize(ref _values, (2 * _count) + 1);
            Array.Resize(ref _fields, _values.Length);
        }
        (_fields[_count], _values[_count]) = (field, value);
        _count++;
    }

    /// <summary>A member of a oneof replaces all that the oneof has had of other members, and all that came before those.</summary>
    private void DropReplacedMembers()
    {
        // This goes backwards. A oneof has null from its first replaced value on.
        Dictionary<ProtoOneof, ProtoField?> chosen = [];
        int first = _count;
        for (int at = _count - 1; at >= 0; at--)
        {
            ProtoField field = _fields[at];
            bool isReplaced = field.Oneof is { } oneof && !chosen.TryAdd(oneof, field) && chosen[oneof] != field;
            if (isReplaced) chosen[field.Oneof!] = null;
            else (_fields[--first], _values[first]) = (field, _values[at]);
        }
        if (first > 0) (_fields, _values, _count) = (_fields[first.._count], _values[first.._count], _count - first);
    }

    /// <summary>Serializers write the fields in order, so most messages are sorted already.</summary>
    private void Sort()
    {
        int sorted = 1;
        while (sorted < _count && _fields[sorted - 1].Number <= _fields[sorted].Number) sorted++;
        if (sorted >= _count) return;
        int[] order = [.. Enumerable.Range(0, _count).OrderBy(at => _fields[at].Number)];
        (_fields, _values) = (Array.ConvertAll(order, at => _fields[at]), Array.ConvertAll(order, at => _values[at]));
    }
}
