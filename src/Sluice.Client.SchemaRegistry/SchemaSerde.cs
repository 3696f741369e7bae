using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using Sluice.Requests;

namespace Sluice;

/// <summary>
/// Writes and reads data that begins with the ID of its schema. The registry is asked for the ID once for each topic: by the producer
/// before the first record, or earlier with <see cref="PrepareAsync"/>.
/// </summary>
/// <remarks>A serde that only reads doesn't need to be prepared, and never registers anything.</remarks>
public abstract class SchemaSerde<T> : ISerde<T>
    where T : class
{
    private readonly SchemaRegistryClient _registry;
    private readonly SchemaSerdeOptions _options;
    private readonly ResponseCache<(string Topic, MessageComponentType Component), int> _ids;
    private readonly ConcurrentDictionary<int, SchemaRegistryException> _missing = new();

    protected SchemaSerde(SchemaRegistryClient registry, SchemaSerdeOptions? options)
    {
        ArgumentNullException.ThrowIfNull(registry);
        _registry = registry;
        _options = options ?? new SchemaSerdeOptions();
        _ids = new ResponseCache<(string Topic, MessageComponentType Component), int>(FindIdAsync);
    }

    /// <summary>The full name of the type in its schema. It can be a part of the subject.</summary>
    protected abstract string RecordName { get; }

    /// <summary>
    /// Finds the schema for the keys or values of a topic, and registers it if necessary. Call this at the start of a program to learn
    /// early whether the registry takes the schema.
    /// </summary>
    /// <exception cref="SchemaRegistryException">The registry refused the schema or can't be reached.</exception>
    public Task PrepareAsync(
        string topic, MessageComponentType component = MessageComponentType.Value, CancellationToken cancellationToken = default) =>
        _ids.GetAsync((topic, component), cancellationToken);

    /// <exception cref="SchemaNotReadyException">The serde isn't prepared for the topic.</exception>
    public void Serialize(T data, IBufferWriter<byte> writer, SerializationContext context)
    {
        if (!_ids.TryGet((context.Topic, context.Component), out int id)) throw NotPrepared(context);
        SchemaFrame.Write(writer, id);
        Write(data, writer);
    }

    /// <exception cref="SchemaNotReadyException">The schema with which the data was written must be loaded first.</exception>
    public T Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
    {
        if (isNull) return null!;
        int id = SchemaFrame.ReadId(data);
        return Read(data[SchemaFrame.Size..], id);
    }

    /// <summary>Appends what follows the ID.</summary>
    protected abstract void Write(T data, IBufferWriter<byte> writer);

    /// <summary>Reads what follows the ID.</summary>
    protected abstract T Read(ReadOnlySpan<byte> data, int schemaId);

    /// <summary>Returns the schema of the type. Other schemas that it uses are in the registry then.</summary>
    protected abstract Task<RegistrySchema> GetSchemaAsync();

    /// <summary>Returns true if this schema, which another program has registered, describes the bytes of <see cref="Write"/>.</summary>
    protected abstract bool Fits(RegistrySchema latest);

    /// <summary>Finds a schema that the schema of the type uses, and registers it if the options say so.</summary>
    protected async Task<RegisteredSchema> FindAsync(string subject, RegistrySchema schema)
    {
        schema = schema with { Normalize = _options.Normalize };
        if (_options.Lookup == SchemaLookup.Register) await _registry.RegisterAsync(subject, schema).ConfigureAwait(false);
        return await _registry.FindAsync(subject, schema).ConfigureAwait(false);
    }

    /// <summary>Returns the schema with which data was written.</summary>
    /// <exception cref="SchemaNotReadyException">The schema must be loaded first.</exception>
    /// <exception cref="SchemaRegistryException">The registry doesn't have the schema.</exception>
    protected RegistrySchema GetWriterSchema(int id)
    {
        if (_registry.TryGetSchema(id, out RegistrySchema? schema)) return schema;
        if (_missing.TryRemove(id, out SchemaRegistryException? failure)) throw failure;
        throw NotLoaded(id);
    }

    private SchemaNotReadyException NotPrepared(SerializationContext context) => RegistryErrors.NotPrepared(
        context, cancellationToken => PrepareAsync(context.Topic, context.Component, cancellationToken));

    private SchemaNotReadyException NotLoaded(int id) =>
        RegistryErrors.NotLoaded(id, cancellationToken => LoadAsync(id, cancellationToken));

    private async Task LoadAsync(int id, CancellationToken cancellationToken)
    {
        try
        {
            await _registry.GetSchemaAsync(id, cancellationToken).ConfigureAwait(false);
        }
        catch (SchemaRegistryException failure) when (failure.StatusCode == HttpStatusCode.NotFound)
        {
            // The record can never be read. Whoever reads it again learns that, and can skip it as any other damaged record.
            _missing[id] = failure;
        }
    }

    private async Task<int> FindIdAsync((string Topic, MessageComponentType Component) use)
    {
        string? subject = _options.FindSubject is { } find ? await find(use.Topic, use.Component).ConfigureAwait(false) : null;
        subject ??= _options.SubjectNameStrategy switch
        {
            SubjectNameStrategy.Record => RecordName,
            SubjectNameStrategy.TopicRecord => $"{use.Topic}-{RecordName}",
            _ => use.Component == MessageComponentType.Key ? $"{use.Topic}-key" : $"{use.Topic}-value",
        };
        if (_options.Lookup == SchemaLookup.Latest)
        {
            RegisteredSchema latest = await _registry.GetLatestAsync(subject).ConfigureAwait(false);
            if (latest.Schema.NeedsEncryption) throw RegistryErrors.NeedsEncryption(subject);
            return Fits(latest.Schema) ? latest.Id : throw RegistryErrors.OtherSchema(subject, RecordName);
        }
        RegistrySchema schema = await GetSchemaAsync().ConfigureAwait(false) with { Normalize = _options.Normalize };
        return _options.Lookup == SchemaLookup.Register
            ? await _registry.RegisterAsync(subject, schema).ConfigureAwait(false)
            : (await _registry.FindAsync(subject, schema).ConfigureAwait(false)).Id;
    }
}
