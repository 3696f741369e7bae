using System.Text;
using System.Text.Json;

namespace Sluice.Registry.State;

/// <summary>
/// Applies records in Confluent's format, and parses no schema. Keys and values are JSON. SCHEMA has a version; a soft deletion writes it
/// again, and a permanent one a tombstone. DELETE_SUBJECT soft-deletes up to a version, and CLEAR_SUBJECT forgets the deleted ones.
/// CONFIG and MODE belong to a subject or a context. Unknown types and fields are skipped.
/// </summary>
internal sealed class StateBuilder(RegistryState before)
{
    private readonly VersionIndex<string> _bySubject = new(before.BySubject);
    private readonly VersionIndex<int> _byId = new(before.ById);
    private readonly VersionIndex<Guid> _byGuid = new(before.ByGuid);
    private readonly VersionIndex<int> _byWords = new(before.ByWords);
    private readonly VersionIndex<RecordKey> _referrers = new(before.Referrers);
    private RegistryState _rest = before;

    /// <summary>Returns false if the record is malformed, or gives a known id another text. An empty value is a tombstone.</summary>
    public bool Apply(ReadOnlySpan<byte> keyBytes, ReadOnlySpan<byte> valueBytes, long timestampMs)
    {
        try
        {
            RecordKey key = RecordKey.Read(JsonElement.Parse(keyBytes));
            JsonElement? value = valueBytes.IsEmpty ? null : JsonElement.Parse(valueBytes);
            if (value is not null && key.Type is RecordKey.Schema or RecordKey.Config or RecordKey.Mode) NoteSpelling(key, keyBytes);
            if (key.Type == RecordKey.Schema) return ApplySchema(key, value, timestampMs);
            if (value is { } fields) ApplyValue(key, fields);
            else if (key.Type == RecordKey.Config) _rest = _rest with { Configs = _rest.Configs.Remove(key.Name) };
            else if (key.Type == RecordKey.Mode) _rest = _rest with { OwnModes = _rest.OwnModes.Remove(key.Name) };
            return true;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    public RegistryState Build() => _rest with
    {
        BySubject = _bySubject.Build(),
        ById = _byId.Build(),
        ByGuid = _byGuid.Build(),
        ByWords = _byWords.Build(),
        Referrers = _referrers.Build(),
    };

    private static Guid? ReadGuid(JsonElement value)
    {
        if (Guid.TryParse(value.Text("guid"), out Guid guid)) return guid;
        Span<byte> md5 = stackalloc byte[16];
        bool hasHash = Convert.TryFromBase64String(value.Text("md5") ?? "", md5, out int length) && length == md5.Length;
        return hasHash ? new Guid(md5, bigEndian: true) : null;
    }

    private void ApplyValue(RecordKey key, JsonElement value)
    {
        switch (key.Type)
        {
            case RecordKey.DeleteSubject:
                int last = value.Number("version") ?? 0;
                foreach (SchemaVersion version in _bySubject[key.Name].Where(version => version.Number <= last)) Put(version.AsDeleted());
                break;
            case RecordKey.ClearSubject:
                string[] subjects = [.. _bySubject.Keys.Where(subject => Subjects.IsIn(subject, key.Name))];
                foreach (SchemaVersion version in subjects.SelectMany(subject => _bySubject[subject]).Where(version => version.IsDeleted))
                    Index(version, isPresent: false);
                break;
            case RecordKey.Config:
                _rest = _rest with { Configs = _rest.Configs.SetItem(key.Name, ScopeConfig.Read(value)) };
                break;
            case RecordKey.Mode when value.Text("mode") is { } mode:
                _rest = _rest with { OwnModes = _rest.OwnModes.SetItem(key.Name, mode) };
                break;
            case RecordKey.Context:
                NoteId(key.Name, 0);
                break;
            case RecordKey.Noop when key.Name.StartsWith(LogRecord.HighestIdMark, StringComparison.Ordinal):
                NoteId(key.Name[LogRecord.HighestIdMark.Length..], value.Number("id") ?? 0);
                break;
        }
    }

    private bool ApplySchema(RecordKey key, JsonElement? fields, long timestampMs)
    {
        if (fields is { } value)
        {
            if (value.Number("id") is not (>= 0 and int id) || key.Version < 1) return false;
            string context = Subjects.ContextOf(key.Name);
            NoteId(context, id);
            SchemaBody body = SchemaBody.Read(value);
            if (body.Text.Length == 0) return false;
            SchemaVersion? known = _byId[id].Find(version => version.Context == context);
            if (known is not null && known.Body.Text != body.Text)
            {
                _rest = _rest with { Disputed = _rest.Disputed.Add(key) };
                return false;
            }
            if (known?.Body == body) body = known.Body;
            bool isDeleted = value.Field("deleted")?.ValueKind == JsonValueKind.True;
            Put(new SchemaVersion(key.Name, key.Version, id, body, ReadGuid(value) ?? body.ComputeGuid(), timestampMs, isDeleted));
        }
        else if (_bySubject[key.Name].Find(version => version.Number == key.Version) is { } removed)
        {
            Index(removed, isPresent: false);
        }
        if (!_rest.Disputed.IsEmpty) _rest = _rest with { Disputed = _rest.Disputed.Remove(key) };
        return true;
    }

    private void Put(SchemaVersion version)
    {
        if (_bySubject.FindLike(version.Subject, version) is { } old) Index(old, isPresent: false);
        Index(version, isPresent: true);
    }

    private void Index(SchemaVersion version, bool isPresent)
    {
        _bySubject.Set(version.Subject, version, isPresent);
        _byId.Set(version.Id, version, isPresent);
        _byGuid.Set(version.Guid, version, isPresent);
        _byWords.Set(SchemaBody.HashWords(version.Body.Text), version, isPresent);
        foreach (Reference reference in version.Body.References)
        {
            var target = new RecordKey(RecordKey.Schema, Subjects.Qualify(reference.Subject, version.Context), reference.Version);
            _referrers.Set(target, version, isPresent);
        }
    }

    private void NoteId(string context, int id)
    {
        if (id > _rest.HighestIds.GetValueOrDefault(context, -1)) _rest = _rest with { HighestIds = _rest.HighestIds.SetItem(context, id) };
    }

    private void NoteSpelling(RecordKey key, ReadOnlySpan<byte> bytes)
    {
        if (bytes.SequenceEqual(key.ToBytes())) return;
        var spellings = _rest.Spellings.GetValueOrDefault(key, []).Add(Encoding.UTF8.GetString(bytes));
        _rest = _rest with { Spellings = _rest.Spellings.SetItem(key, spellings) };
    }
}
