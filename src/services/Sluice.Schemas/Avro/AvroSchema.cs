using System.Buffers;
using System.Text.Json;
using Sluice.Schemas.Trees;

namespace Sluice.Schemas.Avro;

/// <summary>A schema of Apache Avro. The project's README says how its values look in JSON.</summary>
internal sealed class AvroSchema(AvroType root) : ParsedSchema
{
    public override SchemaLanguage Language => SchemaLanguage.Avro;

    public override string Text => field ??= AvroPrinter.Print(Root, normalizes: false);

    public override string NormalizedText => field ??= AvroPrinter.Print(Root, normalizes: true);

    public override IReadOnlyList<string> RecordNames => Root.Name is null ? [] : [Root.Label];

    public AvroType Root => root;

    /// <summary>A generated class carries its schema in one piece, and each generator has its own order of properties.</summary>
    internal override string ComparableText => AvroPrinter.Print(Root, normalizes: true, inlinesReferences: true);

    internal override IEnumerable<string> FieldNames => Root.Fields.Keys;

    public static AvroSchema Parse(string text, IReadOnlyList<NamedText> references, bool isNew)
    {
        var parser = new AvroParser();
        foreach (NamedText reference in references)
        {
            try
            {
                parser.Import(reference.Text);
            }
            catch (SchemaException e)
            {
                throw new SchemaException($"The reference '{Excerpt.Of(reference.Name)}' is invalid. {e.Message}");
            }
        }

        var schema = new AvroSchema(parser.Parse(text, isNew));

        // What can't be printed is refused now, and not when it is stored.
        if (parser.MovesDefinitions) _ = schema.Text;
        return schema;
    }

    public override string? TextIn(string format) => format.Equals("resolved", StringComparison.OrdinalIgnoreCase)
        ? AvroPrinter.Print(Root, normalizes: false, inlinesReferences: true)
        : null;

    internal override List<TagSite> ListTagSites() => AvroTagSites.Of(Root);

    internal override string PrintWith(Dictionary<object, string[]> tags) => AvroPrinter.Print(Root, normalizes: false, tags: tags);

    public override IReadOnlyList<Incompatibility> ReasonsNotToRead(ParsedSchema writer, bool lenient = false) => writer is AvroSchema avro
        ? new AvroComparison().Explain(Root, avro.Root, "")
        : throw new SchemaException($"An Avro schema can't be compared with one in {writer.Language}.");

    public override void Decode(ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, Utf8JsonWriter json) =>
        new AvroDecoder(payload, json).Decode(Root);

    public override void Encode(JsonElement value, ReadOnlySpan<int> messagePath, IBufferWriter<byte> payload) =>
        EncodeDialect(value, messagePath, payload, JsonDialect.Shown);

    internal override void EncodeDialect(JsonElement value, ReadOnlySpan<int> messagePath, IBufferWriter<byte> payload, JsonDialect dialect)
    {
        JsonTree tree = TreeReader.Read(value, out StepBudget budget);
        payload.Write(new AvroEncoder(budget, dialect).Encode(Root, tree));
    }

    internal override void DecodeView(ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, Utf8JsonWriter json, JsonView view) =>
        new AvroDecoder(payload, json) { WritesAvroEncoding = view == JsonView.AvroEncoding }.Decode(Root);

    internal override TextFit FindFit(string? field, ReadOnlySpan<int> messagePath)
    {
        AvroType? type = field is null ? Root : Root.Element ?? Root.Fields.GetValueOrDefault(field)?.Type;
        if (type is null) return TextFit.Unknown;
        AvroType[] branches = type.Kind == AvroKind.Union ? type.Branches : [type];

        // Spreadsheets count days from 1900, and Avro from 1970. So the cell 45322 must not pass as a number of days.
        if (field is not null && branches.Any(branch => branch.Logical is DateType)) return TextFit.OptionalText;
        if (branches.All(branch => branch.Kind is AvroKind.Null or AvroKind.Int or AvroKind.Long) && type.Kind != AvroKind.Null)
            return TextFit.WholeNumber;
        if (!branches.All(branch => branch is { Kind: AvroKind.Null or (>= AvroKind.Enum and <= AvroKind.Bytes), Logical: null }))
            return TextFit.Mixed;
        return branches.Any(branch => branch.Kind is AvroKind.Null or AvroKind.Enum) ? TextFit.OptionalText : TextFit.Text;
    }

    internal override string[] FindPaths(string path, ReadOnlySpan<int> messagePath) => new AvroPaths().Find(Root, path);

    internal override ColumnType FindColumnType(string field, ReadOnlySpan<int> messagePath)
    {
        AvroType? declared = Root.Element ?? Root.Fields.GetValueOrDefault(field)?.Type;
        bool takesNull = declared is { Kind: AvroKind.Union } && declared.Branches.Any(branch => branch.Kind == AvroKind.Null);
        AvroType? type = WithoutNull(declared);
        AvroType? scalar = type is { Kind: AvroKind.Array } ? WithoutNull(type.Element) : type;
        return new(KindOf(scalar), IsList: type is { Kind: AvroKind.Array }, (scalar?.Logical as TimeType)?.FractionDigits, takesNull);
    }

    /// <summary>Returns null for a union that has several other types.</summary>
    private static AvroType? WithoutNull(AvroType? type) => type is not { Kind: AvroKind.Union } ? type
        : Array.FindAll(type.Branches, branch => branch.Kind != AvroKind.Null) is [var only] ? only : null;

    private static ColumnKind KindOf(AvroType? type) => type switch
    {
        { Logical: DateType } => ColumnKind.Date,
        { Logical: TimeType { IsInstant: true } } => ColumnKind.Instant,
        { Logical: DecimalType } or { Kind: AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double } => ColumnKind.Number,
        { Kind: AvroKind.Boolean } => ColumnKind.Boolean,
        { Kind: AvroKind.String or AvroKind.Enum } => ColumnKind.Text,
        { Kind: AvroKind.Bytes or AvroKind.Fixed, Logical: null } => ColumnKind.Latin1Bytes,
        _ => ColumnKind.Other,
    };
}
