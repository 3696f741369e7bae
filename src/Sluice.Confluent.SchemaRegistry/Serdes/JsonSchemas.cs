using System.Collections.Concurrent;
using System.Text;
using NJsonSchema;
using NJsonSchema.References;

namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>Checks records in JSON against a schema.</summary>
/// <param name="registry">Has the schemas that are referred to.</param>
/// <param name="own">The schema for all records, or null to use the one that each record names.</param>
internal sealed class JsonSchemas(ISchemaRegistryClient registry, Schema? own)
{
    private const int MaxDepth = 32;

    private readonly ConcurrentDictionary<int, JsonSchema> _parsed = new();

    public static string ReadText(ReadOnlyMemory<byte> record) => Encoding.UTF8.GetString(record.Span[SchemaFrame.Size..]);

    public async Task CheckAsync(ReadOnlyMemory<byte> record)
    {
        int id = own is null ? SerdeCalls.ReadId(record) : 0;
        if (!_parsed.TryGetValue(id, out JsonSchema? schema))
        {
            Schema source = own ?? await registry.GetSchemaAsync(id).ConfigureAwait(false);
            _parsed[id] = schema = await ParseAsync(source, depth: 0).ConfigureAwait(false);
        }
        if (schema.Validate(ReadText(record)) is { Count: > 0 } errors)
            throw new InvalidDataException($"The record doesn't match its schema: {string.Join(", ", errors)}");
    }

    private async Task<JsonSchema> ParseAsync(Schema schema, int depth)
    {
        if (depth > MaxDepth) throw new InvalidDataException($"The references of a schema are more than {MaxDepth} levels deep.");
        Dictionary<string, JsonSchema> used = [];
        foreach (SchemaReference reference in schema.References)
        {
            Schema other = await registry.GetRegisteredSchemaAsync(reference.Subject, reference.Version, ignoreDeletedSchemas: false)
                .ConfigureAwait(false);
            used[reference.Name] = await ParseAsync(other, depth + 1).ConfigureAwait(false);
        }
        return await JsonSchema.FromJsonAsync(schema.SchemaString, ".", root => new Resolver(root, used)).ConfigureAwait(false);
    }

    /// <summary>Knows only the references from the registry, so that a schema can't make the process read files or addresses.</summary>
    private sealed class Resolver(JsonSchema root, Dictionary<string, JsonSchema> used)
        : JsonReferenceResolver(new JsonSchemaAppender(root, new DefaultTypeNameGenerator()))
    {
        public override string ResolveFilePath(string documentPath, string jsonPath) => jsonPath.Split('#')[0];

        public override Task<IJsonReference> ResolveFileReferenceAsync(string filePath, CancellationToken cancellationToken = default) =>
            ResolveUrlReferenceAsync(used.Keys.FirstOrDefault(name => Path.GetFullPath(name) == filePath) ?? filePath, cancellationToken);

        public override Task<IJsonReference> ResolveUrlReferenceAsync(string url, CancellationToken cancellationToken = default) =>
            Task.FromResult<IJsonReference>(
                used.GetValueOrDefault(url) ?? throw new InvalidDataException($"\"{url}\" is not among the references of the schema."));
    }
}
