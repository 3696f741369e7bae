using System.Text;
using System.Text.Json;
using Sluice.Schemas.Trees;

namespace Sluice.Schemas.Avro;

/// <summary>Writes a payload as JSON. A value gets the name of its branch around it only if the encoder could mistake it.</summary>
internal ref struct AvroDecoder(ReadOnlySpan<byte> payload, Utf8JsonWriter json)
{
    private readonly StepBudget _budget = StepBudget.ForValue("decode", payload.Length);
    private readonly OutputLimit _limit = new(json, payload.Length);
    private readonly int _maxDepth = JsonOutput.MaxDepthOf(json);
    private AvroInput _input = new(payload);

    public bool WritesAvroEncoding { get; init; }

    private readonly Misfit? Failure => _input.Problem is null ? null : new Misfit(_input.Problem);

    /// <summary>True for a record whose only field has the name of a branch.</summary>
    public static bool LooksWrapped(AvroType record, AvroType union) =>
        record.Fields.Count == 1 && union.BranchNamed(record.Fields.GetAt(0).Key) is not null;

    public void Decode(AvroType root)
    {
        if (AvroEncoder.IsBare(root))
        {
            json.WriteStringValue(Encoding.Latin1.GetString(_input.Rest));
            return;
        }

        if (Read(root) is { } misfit) throw misfit.ToException();
        if (_input.Rest.IsEmpty) return;
        throw new SchemaException($"The payload has {_input.Rest.Length} bytes after the value. It may have another schema.");
    }

    private Misfit? Read(AvroType type)
    {
        using StepBudget.Level level = _budget.Enter();
        _limit.Check();
        return type.Kind switch
        {
            AvroKind.Union => ReadUnion(type),
            AvroKind.Record => ReadRecord(type),
            AvroKind.Array or AvroKind.Map => ReadBlocks(type.Element!, isMap: type.Kind == AvroKind.Map),
            _ => ReadScalar(type, union: null),
        };
    }

    private Misfit? ReadScalar(AvroType type, AvroType? union)
    {
        // Most values are plain strings and integers. A tree for each would be an allocation for each field of a sink's records.
        bool mayNeedBranchName = union is not null && (WritesAvroEncoding || union.HasRivalScalars);
        bool isPlain = type.Logical is null && !mayNeedBranchName;
        if (isPlain && type.Kind == AvroKind.String)
        {
            ReadOnlySpan<byte> text = _input.ReadString();
            if (_input.Problem is null) json.WriteStringValue(text);
            return Failure;
        }
        AvroScalar scalar = _input.ReadScalar(type);
        if (_input.Problem is not null) return Failure;
        if (isPlain && type.Kind is AvroKind.Int or AvroKind.Long)
        {
            json.WriteNumberValue(scalar.Number);
            return null;
        }
        JsonTree value = WritesAvroEncoding ? AvroScalars.ShowUnderlying(type, scalar) : AvroScalars.Show(type, scalar);
        _budget.SpendOn(value.Text);
        bool isWrapped = WritesAvroEncoding ? union is not null && type.Kind != AvroKind.Null : CanBeMistaken(type, value, union);
        if (isWrapped) Wrap(type);
        JsonOutput.WriteScalar(json, value);
        if (isWrapped) json.WriteEndObject();
        return null;
    }

    private readonly bool CanBeMistaken(AvroType type, JsonTree value, AvroType? union) => (type.Logical is DecimalType && value.IsString)
        || (union is { HasRivalScalars: true } && AvroScalars.BranchFor(union, value, _budget) != type);

    private Misfit? ReadUnion(AvroType union)
    {
        int index = _input.ReadIndex(union);
        if (_input.Problem is not null) return Failure;
        AvroType branch = union.Branches[index];
        if (branch.IsScalar) return ReadScalar(branch, union);
        bool isUnmistakable = branch.Kind == AvroKind.Array || (union.ObjectBranches.Length == 1 && !MayLookWrapped(branch, union));
        if (isUnmistakable && !WritesAvroEncoding) return Read(branch);
        Wrap(branch);
        if (Read(branch) is { } misfit) return misfit;
        json.WriteEndObject();
        return null;
    }

    private readonly bool MayLookWrapped(AvroType branch, AvroType union)
    {
        if (branch.Kind == AvroKind.Record) return LooksWrapped(branch, union);
        AvroInput ahead = _input;
        return ahead.ReadCount() > 0 && union.BranchNamed(Encoding.UTF8.GetString(ahead.ReadString())) is not null;
    }

    private Misfit? ReadRecord(AvroType record)
    {
        Open(isObject: true);
        foreach ((string name, AvroField field) in record.Fields)
        {
            _budget.SpendOn(name);
            json.WritePropertyName(name);
            if (Read(field.Type) is { } misfit) return misfit.In(name);
        }

        json.WriteEndObject();
        return null;
    }

    private Misfit? ReadBlocks(AvroType element, bool isMap)
    {
        Open(isMap);
        for (long index = 0, left = 0; left > 0 || (left = _input.ReadCount()) > 0; index++, left--)
        {
            ReadOnlySpan<byte> key = isMap ? _input.ReadString() : [];
            if (_input.Problem is not null) return Failure;
            if (isMap) json.WritePropertyName(key);
            if (Read(element) is { } misfit) return isMap ? misfit.In(Encoding.UTF8.GetString(key)) : misfit.In(index);
        }

        if (isMap) json.WriteEndObject();
        else json.WriteEndArray();
        return Failure;
    }

    private readonly void Wrap(AvroType branch)
    {
        Open(isObject: true);
        _budget.SpendOn(branch.Label);
        json.WritePropertyName(branch.Label);
    }

    private readonly void Open(bool isObject)
    {
        if (json.CurrentDepth >= _maxDepth) throw _budget.TooDeep();
        if (isObject) json.WriteStartObject();
        else json.WriteStartArray();
    }
}
