namespace Sluice.SchemaTests.Avro;

/// <summary>
/// Makes pairs of valid schemas that are alike. Each type gets its decisions from a seed of its own, and a few of them are overruled.
/// </summary>
internal sealed class AvroGenerator(Random changes, int rarity)
{
    private static readonly (string Type, string Default, string[] Logical)[] Primitives =
    [
        ("null", "null", []), ("boolean", "true", []), ("int", "-1", ["'date'", "'time-millis'"]),
        ("long", "9007199254740993", ["'timestamp-millis'", "'timestamp-nanos'", "'local-timestamp-micros'", "'time-micros'"]),
        ("float", "1.50", []), ("double", "25e-5", []), ("string", "'é'", ["'uuid'"]),
        ("bytes", @"'\u00ff'", ["'decimal','precision':4,'scale':2", "'decimal','precision':30"]),
    ];

    private static readonly string[] Extras =
        ["", "", "", @"'doc':'a\n\u001b\/😀',", "'z':[1e7,0.10,-0,null,9007199254740993],'a':{'y':1,'x':true},"];

    private readonly List<string> _finished = [];
    private readonly Stack<string> _open = [];

    public static (string Reader, string Writer) PairOf(int seed)
    {
        var random = new Random(seed);
        int shape = random.Next(), rarity = 8 << random.Next(4);
        return (Make(), Make());

        string Make() => Sample.Quoted(new AvroGenerator(random, rarity).Type(shape, "", depth: 0, labels: null)!.Value.Text);
    }

    private int Below(Random shape, int count) =>
        (shape.Next(count) + (changes.Next(rarity) == 0 ? changes.Next(-1, 2) : 0) + count) % count;

    private T Pick<T>(Random shape, params T[] choices) => choices[Below(shape, choices.Length)];

    /// <summary>Null if the union with these labels has such a branch already.</summary>
    private (string Text, string? Default)? Type(int seed, string space, int depth, HashSet<string>? labels)
    {
        var shape = new Random(seed);
        string extra = Pick(shape, Extras);
        string kind = depth == 0 && shape.Next(4) > 0 ? "record" : depth > 3 ? "primitive"
            : Pick(shape, "primitive", "primitive", "primitive", "union", "union", "record", "record", "known", "enum", "fixed",
                "array", "map");
        switch (kind)
        {
            case "record" or "enum" or "fixed":
                return Named(kind, shape, space, depth, labels);
            case "union" when labels is null:
                return Union(shape, space, depth);
            case "array" or "map" when labels?.Add(kind) != false:
                string element = Type(shape.Next(), space, depth + 1, null)!.Value.Text;
                return ($"{{{extra}'{(kind == "map" ? "values" : "items")}':{element},'type':'{kind}'}}", kind == "map" ? "{}" : "[]");

            // The first branch of a union never leads back, so that each type has a finite value.
            case "known" when _finished.Concat(labels?.Count > 0 ? OpenIn(space) : []).ToArray() is [_, ..] known:
                string name = Pick(shape, known);
                return labels?.Add(name) == false ? null : ($"'{name}'", null);
            default:
                (string type, string fallback, string[] logical) = Pick(shape, Primitives);
                string text = Pick(shape, [$"'{type}'", $"{{{extra}'type':'{type}'}}", .. logical.Select(Logical)]);
                return labels?.Add(type) == false ? null : (text, fallback);

                string Logical(string logicalType) => $"{{'logicalType':{logicalType},'type':'{type}'}}";
        }
    }

    /// <summary>Within a namespace, Java doesn't find an unfinished type that has none.</summary>
    private IEnumerable<string> OpenIn(string space) => _open.Where(name => space.Length == 0 || name.Contains('.'));

    private (string, string?) Union(Random shape, string space, int depth)
    {
        HashSet<string> labels = [];
        var branches = Enumerable.Range(0, 1 + Below(shape, 5)).Select(_ => Type(shape.Next(), space, depth + 1, labels)).ToList();
        return ($"[{string.Join(", ", branches.Select(branch => branch?.Text).OfType<string>())}]", branches[0]?.Default);
    }

    private (string, string?) Named(string kind, Random shape, string outerSpace, int depth, HashSet<string>? labels)
    {
        int number = shape.Next(1000);
        string space = Pick(shape, outerSpace, outerSpace, "a", "a.b"), simple = $"{Pick(shape, "T", "T", "T", "U")}{number}";
        while (_finished.Concat(_open).Any(known => known.EndsWith(simple, StringComparison.Ordinal))) simple += "x";
        string full = $"{space}.{simple}".TrimStart('.');
        string head = Pick(shape, Extras) + Pick(shape, "", $"'aliases':['U{number}','a.T{number}'],")
            + Pick(shape, $"'name':'{full}'", $"'namespace':'{space}','name':'{simple}'");
        labels?.Add(full);
        _open.Push(full);
        string body = kind switch
        {
            "enum" => $"'symbols':['A'{Pick(shape, "", ",'NaN'", ",'NaN','C'", ",'C'")}]{Pick(shape, "", ",'default':'A'")}",
            "fixed" => "'size':" + Pick(shape, "1", "3", "16,'logicalType':'uuid'", "12,'logicalType':'duration'",
                "3,'logicalType':'decimal','precision':6,'scale':6"),
            _ => $"'fields':[{string.Join(",", Enumerable.Range(0, Below(shape, 6)).Select(i => Field(shape, i, space, depth)))}]",
        };
        _finished.Add(_open.Pop());
        return ($"{{{head},{body},'type':'{kind}'}}", kind == "enum" ? "'A'" : null);
    }

    private string Field(Random shape, int number, string space, int depth)
    {
        (string type, string? fallback) = Type(shape.Next(), space, depth + 1, null)!.Value;
        string head = Pick(shape, Extras) + Pick(shape, "", fallback is null ? "" : $"'default':{fallback},")
            + Pick(shape, "", $"'aliases':['g{number}'],") + Pick(shape, "", "", "'order':'ascending',", "'order':'ignore',");
        string name = Pick(shape, $"f{number}", $"f{number}", $"g{number}", Primitives[number].Type);
        return $"{{{head.Replace($"['{name}']", "[]", StringComparison.Ordinal)}'type':{type},'name':'{name}'}}";
    }
}
