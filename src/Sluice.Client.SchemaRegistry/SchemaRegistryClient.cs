using System.Diagnostics.CodeAnalysis;
using System.Text;
using Sluice.Requests;

namespace Sluice;

/// <summary>
/// A client of a schema registry with the API of Confluent's. It can be used by many threads at once: create one for each process, and
/// share it between serdes.
/// </summary>
/// <example><code>using var registry = new SchemaRegistryClient("http://localhost:8081");</code></example>
public sealed class SchemaRegistryClient : IDisposable
{
    private readonly RegistryHttp _http;
    private readonly ResponseCache<int, RegistrySchema> _schemas;

    /// <param name="url">The address, such as http://localhost:8081. If there are several servers, commas separate them.</param>
    /// <param name="options">User, password and time limits.</param>
    public SchemaRegistryClient(string url, SchemaRegistryOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(url);
        _http = new RegistryHttp(url, options ?? new SchemaRegistryOptions());
        _schemas = new ResponseCache<int, RegistrySchema>(LoadSchemaAsync);
    }

    /// <summary>Makes a schema the latest version of a subject, unless the subject has it already. Returns its ID.</summary>
    /// <exception cref="SchemaRegistryException">The schema isn't compatible with earlier ones, or something else failed.</exception>
    public async Task<int> RegisterAsync(string subject, RegistrySchema schema, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schema);
        var request = new RegistryRequest(
            $"register a schema of \"{subject}\"", $"{PathOf(subject)}/versions{QueryOf(schema)}", SchemaMessage.From(schema))
        { Subject = subject };
        return (await _http.SendAsync(request, cancellationToken).ConfigureAwait(false)).Id;
    }

    /// <summary>Finds the ID and the version that a schema has in a subject.</summary>
    /// <exception cref="SchemaRegistryException">The subject doesn't have the schema, or something else failed.</exception>
    public async Task<RegisteredSchema> FindAsync(string subject, RegistrySchema schema, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schema);
        var request = new RegistryRequest($"find a schema of \"{subject}\"", PathOf(subject) + QueryOf(schema), SchemaMessage.From(schema))
        {
            Subject = subject,
            AdviceIfMissing = "Register the schema first, or use SchemaLookup.Latest if the registry has one that says the same.",
        };
        SchemaMessage response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return new RegisteredSchema(response.Id, response.Version, schema);
    }

    /// <summary>Returns the latest version of a subject.</summary>
    /// <exception cref="SchemaRegistryException">There is no such subject, or something else failed.</exception>
    public async Task<RegisteredSchema> GetLatestAsync(string subject, CancellationToken cancellationToken = default)
    {
        var request = new RegistryRequest($"get the latest schema of \"{subject}\"", $"{PathOf(subject)}/versions/latest")
        {
            Subject = subject,
            AdviceIfMissing = "Register a schema first, or check the SubjectNameStrategy.",
        };
        SchemaMessage response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return new RegisteredSchema(response.Id, response.Version, response.ToSchema());
    }

    /// <summary>Returns the schema with an ID. The client remembers it, because it never changes.</summary>
    /// <exception cref="SchemaRegistryException">There is no such schema, or something else failed.</exception>
    public Task<RegistrySchema> GetSchemaAsync(int id, CancellationToken cancellationToken = default) =>
        _schemas.GetAsync(id, cancellationToken);

    /// <summary>Returns the schema with an ID if the client remembers it. Doesn't ask the registry.</summary>
    public bool TryGetSchema(int id, [NotNullWhen(true)] out RegistrySchema? schema) => _schemas.TryGet(id, out schema);

    /// <summary>Makes any other call of the registry's API, with the same login and repetitions. Returns the response's body.</summary>
    /// <param name="method">The method. The call must be harmless if it is repeated.</param>
    /// <param name="path">The path and the query, such as <c>subjects?deleted=true</c>.</param>
    /// <param name="json">The body of the request, if it has one.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="SchemaRegistryException">The registry refused the request, or something else failed.</exception>
    public Task<string> SendAsync(HttpMethod method, string path, string? json = null, CancellationToken cancellationToken = default) =>
        _http.SendAsync(
            new RegistryRequest($"{method} {path}", $"./{path}") { Method = method, Json = json, AdviceIfMissing = "Check the name." },
            Encoding.UTF8.GetString,
            cancellationToken);

    public void Dispose() => _http.Dispose();

    private static string PathOf(string subject) => $"subjects/{Uri.EscapeDataString(subject)}";

    private static string QueryOf(RegistrySchema schema) => schema.Normalize ? "?normalize=true" : "";

    private async Task<RegistrySchema> LoadSchemaAsync(int id)
    {
        var request = new RegistryRequest($"get the schema with the ID {id}", $"schemas/ids/{id}")
        {
            AdviceIfMissing = "The record was probably written with another schema registry.",
        };
        RegistrySchema schema = (await _http.SendAsync(request, CancellationToken.None).ConfigureAwait(false)).ToSchema();
        if (schema.Format != SchemaFormat.Avro || schema.References.Count == 0) return schema;
        // Avro's parser needs the schemas that this one uses in the same text.
        request = request with { Path = $"{request.Path}?format=resolved" };
        return (await _http.SendAsync(request, CancellationToken.None).ConfigureAwait(false)).ToSchema();
    }
}
