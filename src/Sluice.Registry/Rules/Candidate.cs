using Sluice.Registry.State;
using Sluice.Schemas;

namespace Sluice.Registry.Rules;

/// <summary>A schema that a client has sent for a subject. It is compared with stored ones by their parsed forms.</summary>
internal sealed class Candidate
{
    private readonly RegistryState _state;
    private readonly SchemaBody _sent;
    private readonly bool _normalize;
    private readonly bool _isDescriptor;
    private readonly string _printed;

    public Candidate(RegistryState state, SchemaReader reader, string subject, SchemaBody sent, bool normalize)
    {
        (_state, Reader, Subject, Context, Config) = (state, reader, subject, Subjects.ContextOf(subject), state.ConfigOf(subject));
        _normalize = normalize || Config.Normalizes;
        IsImport = state.ModeOf(subject) == Modes.Import;
        SchemaBody? latest = state.Find(subject, SchemaVersion.Latest)?.Body;
        if (string.IsNullOrWhiteSpace(sent.Text))
        {
            if (latest is null || sent is { Metadata: null, RuleSet: null }) throw Refusals.EmptySchema();
            sent = latest with { Metadata = sent.Metadata, RuleSet = sent.RuleSet };
        }
        Contracts.Check(sent.Metadata, sent.RuleSet);
        Change.RequireFit(sent.Text.Length);
        if (sent.References.Length > RegistryLimits.References)
            throw new SchemaException($"It has more than the limit of {RegistryLimits.References} references.");
        _sent = sent with { References = [.. InOrder(sent.References.Select(Pin))] };
        Parsed = reader.Parse(_sent, Context);
        _printed = _normalize ? Parsed.NormalizedText : Parsed.Text;

        // An import keeps its text, and with that its GUID.
        _isDescriptor = sent.Type == SchemaBody.Protobuf && !sent.Text.AsSpan().ContainsAny(';', '{');
        SchemaBody body = IsImport && !_normalize && !_isDescriptor ? _sent : _sent with { Text = _printed };
        Body = IsImport ? body : Contracts.Complete(body, latest, Config);
    }

    public SchemaReader Reader { get; }

    public string Subject { get; }

    public string Context { get; }

    public ScopeConfig Config { get; }

    public bool IsImport { get; }

    public ParsedSchema Parsed { get; }

    /// <summary>What a registration stores.</summary>
    public SchemaBody Body { get; }

    /// <summary>Applies the stricter rules for new schemas. Those that are stored already may break them.</summary>
    public void CheckAsNew()
    {
        foreach (Reference reference in Body.References) Reader.Resolve(reference, Context, withDeleted: false);
        Reader.Parse(_sent, Context, isNew: true);
    }

    public bool Is(SchemaVersion version) => Contracts.AreSame(version.Body, Body) && HasSchemaOf(version);

    /// <summary>An old application still finds its version after later ones have got metadata or rules.</summary>
    public SchemaVersion? FindAmong(IEnumerable<SchemaVersion> versions)
    {
        SchemaVersion[] all = [.. versions];
        return Array.FindLast(all, version => version.Body.Text == Body.Text && Is(version))
            ?? Array.FindLast(all, Is)
            ?? Array.FindLast(all, version => Contracts.AreSame(version.Body, _sent) && HasSchemaOf(version))
            ?? (_sent is { Metadata: null, RuleSet: null } && !IsImport ? all.SkipLast(1).LastOrDefault(HasSchemaOf) : null);
    }

    public SchemaVersion? FindInContext() => ((string[])[_printed, _sent.Text])
        .SelectMany(text => _state.ByWords[SchemaBody.HashWords(text)])
        .Concat(_state.VersionsOf(Subject, withDeleted: true))
        .FirstOrDefault(version => version.Context == Context && Is(version));

    private bool HasSchemaOf(SchemaVersion version) =>
        version.Body.Type == Body.Type
        && InOrder(version.Body.References).SequenceEqual(Body.References)
        && (version.Body.Text == _sent.Text || version.Body.Text == _printed || PrintsLike(version));

    /// <summary>A descriptor has lost the spellings of the text that it was compiled from.</summary>
    private bool PrintsLike(SchemaVersion version) =>
        _isDescriptor ? Reader.Print(version, normalize: true) == Parsed.NormalizedText : Reader.Print(version, _normalize) == _printed;

    private IEnumerable<Reference> InOrder(IEnumerable<Reference> references) =>
        _normalize ? references.Distinct().OrderBy(reference => reference.Name, StringComparer.Ordinal) : references;

    private Reference Pin(Reference reference)
    {
        if (reference.Name.Length == 0) throw new SchemaException("A reference needs a name, a subject and a version.");
        return reference with { Version = Reader.Resolve(reference, Context, reference.Version != SchemaVersion.Latest).Number };
    }
}
