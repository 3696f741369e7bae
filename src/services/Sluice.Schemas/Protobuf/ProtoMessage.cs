namespace Sluice.Schemas.Protobuf;

/// <summary>A message, a group, or the entry of a map.</summary>
internal sealed class ProtoMessage(ProtoScope parent, string name) : ProtoScope(parent, name)
{
    /// <summary><c>export</c>, <c>local</c> or null.</summary>
    public string? Visibility { get; init; }

    /// <summary>A map or a group declares it, so it is printed with that field.</summary>
    public bool IsImplied { get; set; }

    public bool IsMapEntry { get; set; }

    /// <summary>All fields, also those in oneofs.</summary>
    public List<ProtoField> Fields { get; } = [];

    /// <summary>The fields whose absence means their default, by number. The file must be linked.</summary>
    public ProtoField[] Defaulted =>
        field ??= [.. Fields.Where(static one => one.OmitsDefault || one.IsRepeated).OrderBy(static one => one.Number)];

    public List<ProtoField> Required { get; } = [];

    public List<ProtoOneof> Oneofs { get; } = [];

    public List<ExtensionRange> ExtensionRanges { get; } = [];

    public Reservations Reserved { get; } = new();

    public Dictionary<int, ProtoField> ByNumber { get; } = [];

    /// <summary>By the declared names and by those for JSON.</summary>
    public Dictionary<string, ProtoField> ByName { get; } = [];

    public override string OptionsType => "MessageOptions";
}

/// <summary>Fields of which at most one has a value.</summary>
internal sealed class ProtoOneof(ProtoMessage parent, string name) : ProtoElement(parent, name)
{
    public List<ProtoField> Fields { get; } = [];

    public override string OptionsType => "OneofOptions";
}

/// <summary>Numbers that a message leaves to extensions.</summary>
internal sealed class ExtensionRange(ProtoMessage parent, NumberRange numbers) : ProtoElement(parent, "")
{
    public NumberRange Numbers { get; } = numbers;

    public override string OptionsType => "ExtensionRangeOptions";
}
