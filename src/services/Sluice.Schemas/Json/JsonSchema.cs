using System.Buffers;
using System.Text;
using System.Text.Json;
using Sluice.Schemas.Trees;

namespace Sluice.Schemas.Json;

/// <summary>A JSON Schema of the drafts 4 to 2020-12. A payload is JSON in UTF-8.</summary>
internal sealed class JsonSchema(JsonTree tree, Subschema root) : ParsedSchema
{
    public override SchemaLanguage Language => SchemaLanguage.Json;

    public override string Text => field ??= new TreePrinter(sortsMembers: false).Value(tree).ToString();

    public override string NormalizedText => field ??= new TreePrinter(sortsMembers: true).Value(tree).ToString();

    public override IReadOnlyList<string> RecordNames => tree.StringAt("title") is { } title ? [title] : [];

    internal override IEnumerable<string> FieldNames => (tree["properties"]?.Members ?? []).Select(property => property.Name);

    internal Subschema Root => root;

    public static JsonSchema Parse(string text, IReadOnlyList<NamedText> references, bool isNew)
    {
        var budget = new StepBudget("The schema", "parse");
        var index = new ResourceIndex(budget);
        SchemaResource main = index.AddRoot(new TreeReader(budget).Read(text), isNew);
        foreach (NamedText reference in references)
        {
            try
            {
                index.AddReference(reference.Name, new TreeReader(budget).Read(reference.Text), main);
            }
            catch (SchemaException e)
            {
                throw new SchemaException($"The reference '{Excerpt.Of(reference.Name)}' is invalid. {e.Message}");
            }
        }

        return new JsonSchema(main.Root, new JsonSchemaParser(index, budget).Parse(main));
    }

    internal override void CheckFields()
    {
        if (FieldNames.FirstOrDefault(name => name.StartsWith("$$", StringComparison.Ordinal)) is { } reserved)
            throw new SchemaException($"The property '{Excerpt.Of(reserved)}' begins with $$, which validateFields forbids.");
    }

    internal override List<TagSite> ListTagSites() => JsonTagSites.Of(tree);

    internal override string PrintWith(Dictionary<object, string[]> tags) =>
        new TreePrinter(sortsMembers: false) { ChangedTags = tags }.Value(tree).ToString();

    public override IReadOnlyList<Incompatibility> ReasonsNotToRead(ParsedSchema writer, bool lenient = false) => writer is JsonSchema json
        ? new JsonComparison(lenient).Explain(Facet.Of(Root), Facet.Of(json.Root), "#")
        : throw new SchemaException($"A JSON Schema can't be compared with one in {writer.Language}.");

    /// <summary>Serializers don't validate by default, so a record is shown even if it breaks its schema.</summary>
    public override void Decode(ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, Utf8JsonWriter json)
    {
        var budget = StepBudget.ForValue("decode", payload.Length);
        JsonOutput.Write(json, new TreeReader(budget).Read(payload), budget, new OutputLimit(json, payload.Length));
    }

    public override void Encode(JsonElement value, ReadOnlySpan<int> messagePath, IBufferWriter<byte> payload)
    {
        JsonTree given = TreeReader.Read(value, out StepBudget budget);
        if (new JsonValidator(budget).Check(Root, given) is { } misfit) throw misfit.ToException();
        Encoding.UTF8.GetBytes(new TreePrinter(sortsMembers: false).Value(given).ToString(), payload);
    }

    internal override TextFit FindFit(string? field, ReadOnlySpan<int> messagePath) => new DeclaredTypes(field).FindFit(Root);

    internal override ColumnType FindColumnType(string field, ReadOnlySpan<int> messagePath) =>
        new DeclaredTypes(field).FindColumnType(Root);
}
