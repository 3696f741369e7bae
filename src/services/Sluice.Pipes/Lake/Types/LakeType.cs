namespace Sluice.Pipes.Lake.Types;

/// <summary>The type of a column in a table, or of a value in a record. Every value may be null, except the key of a map.</summary>
/// <param name="Kind">The type without its parameters.</param>
internal sealed record LakeType(LakeKind Kind)
{
    public const int MaxPrecision = 38;

    public static LakeType Text { get; } = new(LakeKind.String);

    /// <summary>What stands for a type that Delta Lake lacks.</summary>
    public static LakeType JsonText { get; } = new(LakeKind.String) { Spelling = Spelling.Json };

    /// <summary>Stands for a record without fields. Another version of its schema may have some, so a struct holds it too.</summary>
    public static LakeType EmptyRecord { get; } = JsonText with { IsEmptyRecord = true };

    /// <summary>The fields of a struct, the element of an array, or the key and the value of a map.</summary>
    public LakeField[] Children { get; init; } = [];

    public int Precision { get; init; }

    public int Scale { get; init; }

    public string? ForeignName { get; init; }

    public Spelling Spelling { get; init; }

    public bool IsEmptyRecord { get; private init; }

    /// <summary>The name of an Avro branch. If an object's first member has this name, the member is the value.</summary>
    public string? Wrapper { get; init; }

    /// <summary>The name in a table's schema.</summary>
    public string Name => ForeignName ?? (Kind == LakeKind.Decimal ? $"decimal({Precision},{Scale})" : Kind.ToString().ToLowerInvariant());

    public static LakeType Struct(params LakeField[] fields) => new(LakeKind.Struct) { Children = fields };

    public static LakeType Array(LakeType element) => new(LakeKind.Array) { Children = [new("element", element)] };

    public static LakeType Map(LakeType key, LakeType value) => new(LakeKind.Map) { Children = [new("key", key), new("value", value)] };

    public static LakeType Decimal(int precision, int scale) =>
        precision > MaxPrecision ? Text : new(LakeKind.Decimal) { Precision = precision, Scale = scale };

    public override string ToString() => Name;
}
