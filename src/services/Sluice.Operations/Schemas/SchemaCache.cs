using Sluice.Schemas;

namespace Sluice.Operations.Schemas;

/// <summary>
/// The schemas that one user has needed for reading. Readers wait for a registry until it fails once. From then on they go on without it,
/// while it is tried in the background. Any thread may use this.
/// </summary>
internal sealed class SchemaCache(RegistryAccess registry, TimeProvider time)
{
    private const int MaxSubjects = 512;
    private const int MaxCharacters = 1 << 20;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(3);

    private readonly Dictionary<(string Subject, Uuid TopicId), SubjectSchemas> _subjects = [];
    private volatile FoundSchema? _outage;
    private long _failedAt;
    private bool _isRetrying;

    /// <summary>
    /// True for a reader that stores its verdict on a record. A record must then not count as bad because many before it were.
    /// </summary>
    public bool AsksForEveryId { get; init; }

    internal RegistryAccess Registry => registry;

    internal TimeProvider Time => time;

    /// <summary>Why the registry is not waited for, or null.</summary>
    internal FoundSchema? Outage => _outage;

    /// <param name="topic">The topic that is read.</param>
    /// <param name="part">Its keys or its values.</param>
    /// <param name="topicId">Tells it from an earlier topic with its name, whose registry may have been emptied too.</param>
    /// <param name="view">How much the JSON spells out.</param>
    public FieldDecoder CreateDecoder(string topic, MessageComponentType part, Uuid topicId = default, JsonView view = JsonView.Shown)
    {
        string subject = SchemaChoice.SubjectOf(topic, part);
        lock (_subjects)
        {
            if (_subjects.Count >= MaxSubjects || _subjects.Values.Sum(static known => known.Characters) > MaxCharacters) _subjects.Clear();
            if (!_subjects.TryGetValue((subject, topicId), out SubjectSchemas? schemas))
                _subjects[(subject, topicId)] = schemas = new SubjectSchemas(this, subject);
            return new FieldDecoder(schemas, view);
        }
    }

    internal void OnResponded() => _outage = null;

    internal void OnFailed(string why)
    {
        Volatile.Write(ref _failedAt, time.GetTimestamp());
        _outage = new FoundSchema(null, why, IsRegistryFault: true);
    }

    internal async Task RetryIfDueAsync(SubjectSchemas schemas, WriterSchemaId id)
    {
        if (time.GetElapsedTime(Volatile.Read(ref _failedAt)) < RetryPause || Interlocked.Exchange(ref _isRetrying, true)) return;
        await schemas.LoadAsync(id).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Volatile.Write(ref _isRetrying, false);
    }
}
