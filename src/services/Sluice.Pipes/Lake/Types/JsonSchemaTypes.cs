using Sluice.Schemas.Json;

namespace Sluice.Pipes.Lake.Types;

/// <summary>Finds the type of a table for that of a JSON Schema.</summary>
internal sealed class JsonSchemaTypes
{
    private readonly Nesting _nesting = new();

    public LakeType Describe(params IEnumerable<Subschema> schemas)
    {
        List<Subschema> rules = [];
        HashSet<Subschema> seen = [];
        foreach (Subschema schema in schemas) Collect(schema, rules, seen);
        JsonTypes types = rules.Aggregate(JsonTypes.Any, static (all, rule) => all & TypesOf(rule)) & ~JsonTypes.Null;

        // Many schemas list properties, and don't say that the value is an object.
        bool isUntyped = types == (JsonTypes.Any & ~JsonTypes.Null);
        if (isUntyped && rules.Exists(static rule => rule.Properties.Count > 0)) types = JsonTypes.Object;
        return types switch
        {
            JsonTypes.Boolean => new(LakeKind.Boolean),
            JsonTypes.Integer => new(LakeKind.Long),
            JsonTypes.Number or JsonTypes.Fraction => new(LakeKind.Double),
            JsonTypes.String when rules.Exists(static rule => rule.Format == "date") => new(LakeKind.Date),
            JsonTypes.String when rules.Exists(static rule => rule.Format == "date-time") => new(LakeKind.Timestamp),
            JsonTypes.String => LakeType.Text,
            JsonTypes.Array => DescribeArray(rules),
            JsonTypes.Object => DescribeObject(rules),
            _ => LakeType.JsonText,
        };
    }

    /// <summary>Lists the schemas that each value must fit. A choice counts only if it is between one schema and null.</summary>
    private static void Collect(Subschema first, List<Subschema> rules, HashSet<Subschema> seen)
    {
        for (var waiting = new Queue<Subschema>([first]); waiting.TryDequeue(out Subschema? schema);)
        {
            if (!seen.Add(schema)) continue;
            rules.Add(schema);
            foreach (Subschema part in schema.Links.Select(static link => link.Target).Concat(schema.AllOf ?? [])) waiting.Enqueue(part);
            foreach (Subschema[] choices in ListChoices(schema))
            {
                if (Array.FindAll(choices, static choice => OwnTypesOf(choice) != JsonTypes.Null) is [var only]) waiting.Enqueue(only);
            }
        }
    }

    private static IEnumerable<Subschema[]> ListChoices(Subschema schema) => new[] { schema.AnyOf, schema.OneOf }.OfType<Subschema[]>();

    private static JsonTypes OwnTypesOf(Subschema schema) => schema.Types & schema.TypesOfValues;

    private static JsonTypes TypesOf(Subschema schema) => ListChoices(schema).Aggregate(
        OwnTypesOf(schema), static (all, choices) => all & choices.Aggregate(JsonTypes.None, static (any, one) => any | OwnTypesOf(one)));

    private LakeType DescribeArray(List<Subschema> rules)
    {
        bool isTuple = rules.Exists(static rule => rule.PrefixItems is not []);
        if (isTuple || rules.Find(static rule => rule.Items is not null) is not { } list) return LakeType.JsonText;
        return _nesting.Enter(list, () => LakeType.Array(Describe(rules.Select(static rule => rule.Items).OfType<Subschema>())));
    }

    private LakeType DescribeObject(List<Subschema> rules)
    {
        if (rules.Find(static rule => rule.Properties.Count > 0) is { } record)
        {
            var properties = rules.SelectMany(static rule => rule.Properties).GroupBy(static one => one.Key, static one => one.Value);
            return _nesting.Enter(record, () => LakeType.Struct([.. properties.Select(one => LakeField.Of(one.Key, Describe(one)))]));
        }
        return rules.Find(static rule => rule is { AdditionalProperties.AcceptsAll: false, PatternProperties: [] }) is { } map
            ? _nesting.Enter(map, () => LakeType.Map(LakeType.Text, Describe(map.AdditionalProperties!)))
            : LakeType.EmptyRecord;
    }
}
