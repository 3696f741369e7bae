namespace Sluice.Schemas;

/// <summary>How much the JSON of a value spells out.</summary>
internal enum JsonView
{
    /// <summary>The language's own JSON, which is what people are shown.</summary>
    Shown,

    /// <summary>A field without presence is there even if it has its default.</summary>
    WithDefaults,

    /// <summary>The same, with the names of the <c>.proto</c> file in place of those in camelCase.</summary>
    WithDeclaredNames,

    /// <summary>The same for a reader that must store each value, however large its JSON is.</summary>
    Whole,

    /// <summary>Avro's own JSON encoding, in which each branch is named and logical types are their underlying ones.</summary>
    AvroEncoding,
}
