using System.Text.Json.Nodes;

namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>
/// The Avro schemas of a table's keys and values. Each column is a union of null and its type, with the default null, so that adding and
/// dropping columns is compatible. A column that has held a value outside its type, such as <c>infinity</c>, is <em>widened</em>: its union
/// has <c>string</c> as a third branch, for PostgreSQL's text. Other columns keep a plain type, which readers such as a lake can use.
/// </summary>
internal sealed class AvroSchemas(TableShape table)
{
    /// <summary>The key of a truncation, which readers see as <c>{}</c>.</summary>
    public const string EmptyKey = """{"type":"record","name":"Truncation","namespace":"sluice.pipes","fields":[]}""";

    private const string Source = """
        {"type":"record","name":"Source","namespace":"sluice.pipes","fields":[
          {"name":"connector","type":"string"},{"name":"name","type":"string"},{"name":"db","type":"string"},
          {"name":"schema","type":"string"},{"name":"table","type":"string"},{"name":"ts_ms","type":"long"},
          {"name":"snapshot","type":"string"},{"name":"txId","type":["null","long"],"default":null},{"name":"lsn","type":"long"}]}
        """;

    private readonly string[] _fields = Array.ConvertAll(table.Columns, static column => ToAvroName(column.Name));
    private readonly string _namespace = string.Join('.', table.Topic.Split('.').Select(ToAvroName));

    /// <summary>Says for each column whether it is widened.</summary>
    public bool[] Widened { get; } = new bool[table.Columns.Length];

    public string Key => Record("Key", table.Key.Select(Field)).ToJsonString();

    public string Value => Record("Envelope",
    [
        Optional("before", Record("Value", Enumerable.Range(0, _fields.Length).Select(Field))),
        Optional("after", "Value"),
        new JsonObject { ["name"] = "source", ["type"] = JsonNode.Parse(Source) },
        new JsonObject { ["name"] = "op", ["type"] = "string" },
        new JsonObject { ["name"] = "ts_ms", ["type"] = "long" },
    ]).ToJsonString();

    /// <summary>Returns null for a <c>numeric</c> without a scale, or with one that Avro's decimals can't have.</summary>
    public static (int Precision, int Scale)? FindDecimal(Column column)
    {
        // A negative scale sets the eleventh bit, and so counts as larger than any precision.
        (int precision, int scale) = ((column.Modifier - 4) >> 16, (column.Modifier - 4) & 0x7FF);
        return precision > 0 && scale <= precision ? (precision, scale) : null;
    }

    /// <summary>True if the column's own type is a plain <c>string</c>, which takes any text.</summary>
    public static bool IsText(Column column) => !column.IsArray && column.Kind switch
    {
        ValueKind.Text or ValueKind.Json or ValueKind.TimeWithZone or ValueKind.Uuid => true,
        ValueKind.Numeric => FindDecimal(column) is null,
        _ => false,
    };

    public string NameOf(int column) => _fields[column];

    /// <summary>Returns a name that two columns have in Avro, or null.</summary>
    public string? FindSharedName() => _fields.CountBy(static name => name).FirstOrDefault(static name => name.Value > 1).Key;

    /// <summary>Keeps the columns widened that are so in an earlier schema of the values, which a narrower one could not read.</summary>
    public void WidenAs(string earlier)
    {
        if (JsonNode.Parse(earlier) is not JsonObject envelope || envelope["fields"] is not JsonArray { Count: > 0 } parts) return;
        if (parts[0]!["type"] is not JsonArray { Count: 2 } before || (before[1] as JsonObject)?["fields"] is not JsonArray fields) return;
        foreach (JsonNode? field in fields)
        {
            int column = Array.IndexOf(_fields, (string?)field!["name"]);
            if (column >= 0 && field["type"] is JsonArray { Count: 3 }) Widened[column] = !IsText(table.Columns[column]);
        }
    }

    private static string ToAvroName(string name)
    {
        string letters = string.Concat(name.Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));
        return letters is "" || char.IsAsciiDigit(letters[0]) ? $"_{letters}" : letters;
    }

    private static JsonObject Optional(string name, params JsonNode[] types) =>
        new() { ["name"] = name, ["type"] = new JsonArray(["null", .. types]), ["default"] = null };

    private static JsonObject Logical(string type, string logicalType) => new() { ["type"] = type, ["logicalType"] = logicalType };

    private static JsonNode TypeOf(Column column) => column.Kind switch
    {
        ValueKind.Boolean => "boolean",
        ValueKind.Int32 => "int",
        ValueKind.Int64 => "long",
        ValueKind.Float => "float",
        ValueKind.Double => "double",
        ValueKind.Bytes => "bytes",
        ValueKind.Uuid => Logical("string", "uuid"),
        ValueKind.Date => Logical("int", "date"),
        ValueKind.Time => Logical("long", "time-micros"),
        ValueKind.Timestamp => Logical("long", "local-timestamp-micros"),
        ValueKind.Instant => Logical("long", "timestamp-micros"),
        ValueKind.Json => new JsonObject { ["type"] = "string", ["connect.name"] = "io.debezium.data.Json" },
        ValueKind.Numeric when FindDecimal(column) is var (precision, scale) =>
            new JsonObject { ["type"] = "bytes", ["logicalType"] = "decimal", ["precision"] = precision, ["scale"] = scale },
        _ => (JsonNode)"string",
    };

    private JsonObject Record(string name, IEnumerable<JsonNode> fields) =>
        new() { ["type"] = "record", ["name"] = name, ["namespace"] = _namespace, ["fields"] = new JsonArray([.. fields]) };

    private JsonNode Field(int index)
    {
        Column column = table.Columns[index];
        JsonNode type = TypeOf(column);
        if (column.IsArray) type = new JsonObject { ["type"] = "array", ["items"] = new JsonArray("null", type) };
        return Widened[index] ? Optional(_fields[index], type, "string") : Optional(_fields[index], type);
    }
}
