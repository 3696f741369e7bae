namespace Sluice.Schemas.Json;

/// <summary>Finds the types that a schema names for a value or for one of its properties, through references and combinations.</summary>
/// <param name="property">The property, or null for the value itself.</param>
internal sealed class DeclaredTypes(string? property)
{
    /// <summary>References can form circles, and can fan out.</summary>
    private int _stepsLeft = 200;

    public TextFit FindFit(Subschema root) => Find(root, property) switch
    {
        JsonTypes.Any => TextFit.Unknown,
        JsonTypes.String => TextFit.Text,
        JsonTypes.String | JsonTypes.Null => TextFit.OptionalText,
        JsonTypes.Integer or (JsonTypes.Integer | JsonTypes.Null) => TextFit.WholeNumber,
        _ => TextFit.Mixed,
    };

    public ColumnType FindColumnType(Subschema root)
    {
        JsonTypes types = Find(root, property);
        return new(KindOf(types), TakesNull: types != JsonTypes.Any && types.HasFlag(JsonTypes.Null));
    }

    private static ColumnKind KindOf(JsonTypes types) => (types & ~JsonTypes.Null) switch
    {
        JsonTypes.String => ColumnKind.Text,
        JsonTypes.Boolean => ColumnKind.Boolean,
        JsonTypes.Integer or JsonTypes.Number => ColumnKind.Number,
        _ => ColumnKind.Other,
    };

    private JsonTypes Find(Subschema schema, string? name)
    {
        if (_stepsLeft-- <= 0) return JsonTypes.Any;
        JsonTypes types = schema.Types & schema.TypesOfValues;
        if (name is not null)
        {
            Subschema? inner = schema.Properties.GetValueOrDefault(name) ?? schema.AdditionalProperties;
            types = inner is null ? JsonTypes.Any : Find(inner, null);
        }
        foreach (Subschema part in schema.Links.Select(link => link.Target).Concat(schema.AllOf ?? [])) types &= Find(part, name);
        foreach (Subschema[] choices in new[] { schema.AnyOf, schema.OneOf }.OfType<Subschema[]>())
        {
            types &= choices.Aggregate(JsonTypes.None, (all, choice) => all | Find(choice, name));
        }

        return types;
    }
}
