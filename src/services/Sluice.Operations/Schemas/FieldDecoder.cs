using Sluice.Schemas;

namespace Sluice.Operations.Schemas;

/// <summary>
/// Turns the keys or the values of a topic into JSON, for one reader. Decoding never waits: while <see cref="MustLoad"/> is true, the
/// reader awaits <see cref="LoadAsync"/> and decodes the same records again.
/// </summary>
/// <remarks>A field begins with a frame, or a header has that: a 0 and an id, or in a header also a 1 and a GUID.</remarks>
internal sealed class FieldDecoder
{
    private const int GuidFrameSize = 17;
    private const int MaxWanted = 64;

    private readonly SubjectSchemas _schemas;
    private readonly HashSet<WriterSchemaId> _wanted = [];
    private readonly PayloadDecoder _payloads;

    internal FieldDecoder(SubjectSchemas schemas, JsonView view) => (_schemas, _payloads) = (schemas, new(view));

    public bool MustLoad => _wanted.Count > 0;

    /// <summary>Returns null if the field names no schema.</summary>
    /// <param name="data">A key or value that is not null.</param>
    /// <param name="header">The value of the header that <see cref="SchemaFrame.HeaderFor"/> names, or nothing.</param>
    public DecodedField? Decode(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header)
    {
        bool isInHeader = header is [1, ..] and { Length: >= GuidFrameSize } || HasId(header);
        if (!isInHeader && !HasId(data)) return null;
        ReadOnlySpan<byte> frame = isInHeader ? header : data;
        WriterSchemaId id = SchemaFrame.Read(frame, default, out int position);
        FoundSchema? found = _schemas.Find(id);
        if (found is null && _wanted.Count < MaxWanted) _wanted.Add(id);
        if (found is null) return new DecodedField(id, "The schema is not loaded yet.") { IsPending = true };
        if (found.Schema is not { } schema) return new DecodedField(id, found.Problem) { IsRegistryFault = found.IsRegistryFault };
        try
        {
            var field = new DecodedField(id) { Schema = schema, Registered = found.Registered };
            return isInHeader ? _payloads.DecodeByHeader(field, data, frame[position..]) : _payloads.DecodeAfterId(field, data);
        }
        catch (SchemaException misfit)
        {
            return new DecodedField(id, $"It can't be read with the schema {id}. {misfit.Message}");
        }
    }

    /// <summary>Asks for the schemas that were missing. A failure of the registry becomes the problem of their records.</summary>
    public async Task LoadAsync(CancellationToken cancellation)
    {
        foreach (WriterSchemaId id in _wanted)
        {
            if (_schemas.Find(id) is null) await _schemas.WaitForAsync(id, cancellation);
        }
        _wanted.Clear();
    }

    /// <summary>True if the bytes begin with a zero and a number that can be an id.</summary>
    public static bool HasId(ReadOnlySpan<byte> frame) => frame is [0, _, _, _, _, ..] && SchemaFrame.ReadId(frame) > 0;
}
