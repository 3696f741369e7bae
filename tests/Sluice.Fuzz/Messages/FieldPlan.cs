using Sluice.Protocol.Generator;

namespace Sluice.Fuzz.Messages;

/// <summary>A field of a struct in one version of a message.</summary>
internal sealed class FieldPlan
{
    public required string Name { get; init; }

    public required FieldType Type { get; init; }

    public required bool IsArray { get; init; }

    /// <summary>True if the field can be null in this version.</summary>
    public required bool IsNullable { get; init; }

    /// <summary>True if the field can be null in any version. A struct is then preceded by a byte.</summary>
    public required bool HasNull { get; init; }

    /// <summary>That byte if the struct is null. In a tagged field, Kafka writes it as a varint.</summary>
    public byte NullMark => Schema.IsTagged ? (byte)0 : (byte)0xFF;

    public required bool IsFlexible { get; init; }

    public required int Tag { get; init; }

    public StructPlan? Struct { get; init; }

    /// <summary>The encoded default value of a tagged field.</summary>
    public byte[] DefaultBytes { get; set; } = [];

    /// <summary>The field in the schema.</summary>
    public required FieldSchema Schema { get; init; }
}
