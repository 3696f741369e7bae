using System.Text.Json.Serialization;
using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.ToPostgres;

namespace Sluice.Pipes.Postgres;

/// <summary>Reads the JSON of the catalog's queries, in which PostgreSQL writes an OID as a string.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, NumberHandling = JsonNumberHandling.AllowReadingFromString,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CatalogTable))]
[JsonSerializable(typeof(SourceServer))]
[JsonSerializable(typeof(TargetColumn))]
[JsonSerializable(typeof(TargetTable.Facts))]
internal sealed partial class CatalogJson : JsonSerializerContext;
