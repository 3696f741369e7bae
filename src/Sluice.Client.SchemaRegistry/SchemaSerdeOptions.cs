namespace Sluice;

/// <summary>How a serializer finds the schema that it names in the records.</summary>
public sealed class SchemaSerdeOptions
{
    public SubjectNameStrategy SubjectNameStrategy { get; set; }

    public SchemaLookup Lookup { get; set; }

    /// <summary>Lets the registry treat schemas as the same if only their spelling differs.</summary>
    public bool Normalize { get; set; }

    /// <summary>Is asked once for the subject of a topic's keys or values. If it returns null, the strategy applies.</summary>
    public Func<string, MessageComponentType, Task<string?>>? FindSubject { get; set; }
}
