using System.Buffers;
using System.Text.Json;
using Google.Protobuf;

namespace Sluice.Schemas.Protobuf;

/// <summary>A .proto file with all that it imports.</summary>
internal sealed class ProtobufSchema : ParsedSchema
{
    // A schema has no path, but a descriptor needs one.
    private const string FileName = "default";

    private readonly ProtoFile _file;
    private readonly ProtoSymbols _symbols;
    private string? _serialized;
    private JsonView[]? _hiddenViews;

    private ProtobufSchema(ProtoFile file, ProtoSymbols symbols)
    {
        _file = file;
        _symbols = symbols;
    }

    public override SchemaLanguage Language => SchemaLanguage.Protobuf;

    public override string Text => field ??= new ProtoPrinter(NewOptions(), normalizes: false).Print(_file);

    public override string NormalizedText => field ??= new ProtoPrinter(NewOptions(), normalizes: true).Print(_file);

    public override IReadOnlyList<string> RecordNames => field ??= [.. Messages.Select(message => message.FullName)];

    internal override ReadOnlySpan<JsonView> HiddenViews =>
        _hiddenViews ??= _symbols.RenamesFields ? [JsonView.WithDefaults, JsonView.WithDeclaredNames] : [JsonView.WithDefaults];

    internal override IEnumerable<string> FieldNames => _file.Messages.SelectMany(message => message.Fields).Select(part => part.Name);

    /// <summary>What is wrong with the file if it uses a reference without importing it.</summary>
    private string? MissingImport { get; init; }

    private IEnumerable<ProtoMessage> Messages => _file.Elements.OfType<ProtoMessage>().Where(message => !message.IsMapEntry);

    /// <summary>Reads the text of a .proto file, or its FileDescriptorProto in base64. The references may have either form too.</summary>
    public static ProtobufSchema Parse(string text, IReadOnlyList<NamedText> references, bool isNew)
    {
        var linker = new ProtoLinker(references);
        try
        {
            return Load(linker, text, isNew, missingImport: null);
        }
        catch (SchemaException e) when (linker.UnusedReferences.Any())
        {
            // Other registries accept a file that has a reference for a type, but lacks the import.
            return Load(new ProtoLinker(references) { ImporterOfRest = FileName }, text, isNew, e.Message);
        }
    }

    internal override void CheckFields()
    {
        if (MissingImport is not null) throw new SchemaException(MissingImport);
    }

    internal override List<TagSite> ListTagSites() => ProtoTags.SitesOf(_file);

    internal override string PrintWith(Dictionary<object, string[]> tags) =>
        new ProtoPrinter(NewOptions(), normalizes: false) { ChangedTags = tags }.Print(_file);

    public override string? TextIn(string format) => format.Equals("serialized", StringComparison.OrdinalIgnoreCase)
        ? _serialized ??= new DescriptorWriter(NewOptions()).Write(_file).ToByteString().ToBase64()
        : null;

    public override IReadOnlyList<Incompatibility> ReasonsNotToRead(ParsedSchema writer, bool lenient = false) =>
        writer is ProtobufSchema other
            ? new ProtobufComparison(_file, other._file).FindReasons()
            : throw new SchemaException($"A Protobuf schema can't be compared with one in {writer.Language}.");

    public override void Decode(ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, Utf8JsonWriter json) =>
        DecodeView(payload, messagePath, json, JsonView.Shown);

    public override void Encode(JsonElement value, ReadOnlySpan<int> messagePath, IBufferWriter<byte> payload)
    {
        try
        {
            payload.Write(new ProtobufEncoder(_symbols).EncodeMessage(MessageAt(messagePath, []), value, depth: 0).Bytes.Span);
        }
        catch (Exception invalid) when (invalid is InvalidOperationException or FormatException)
        {
            // A JSON document checks its strings only when they are read.
            throw new SchemaException($"The value has a string that can't be read. {invalid.Message}");
        }
    }

    public override int[] MessagePathOf(string recordName)
    {
        string name = recordName.TrimStart('.');
        ProtoElement? element = Messages.FirstOrDefault(message => message.FullName == name)
            ?? Messages.FirstOrDefault(message => message.FullName == ProtoSymbols.Join(_file.FullName, name))
            ?? throw new SchemaException($"The schema has no message '{recordName}'. It has: {string.Join(", ", RecordNames.Take(20))}.");
        var path = new Stack<int>();
        for (; element is ProtoMessage { Parent: ProtoScope scope } message; element = scope) path.Push(scope.Messages.IndexOf(message));
        return [.. path];
    }

    internal override void DecodeView(ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, Utf8JsonWriter json, JsonView view)
    {
        try
        {
            WireValue[] parts = [new(payload.ToArray())];
            new ProtobufDecoder(_symbols, json, payload.Length, view).WriteMessage(MessageAt(messagePath, parts), parts, depth: 0);
        }
        catch (InvalidOperationException) when (json.CurrentDepth >= json.Options.MaxDepth)
        {
            throw SchemaLimits.Exceeded("The value is too deep", json.Options.MaxDepth, "levels");
        }
    }

    internal ProtoMessage FindMessage(ReadOnlySpan<int> messagePath) => MessageAt(messagePath, []);

    internal override string[] FindPaths(string path, ReadOnlySpan<int> messagePath)
    {
        if (messagePath.IsEmpty) messagePath = (int[])[0];
        ProtoMessage?[] messages = [Follow(messagePath, countsMaps: true), Follow(messagePath, countsMaps: false)];
        return [.. messages.OfType<ProtoMessage>().Distinct().SelectMany(message => new ProtobufPaths().Find(message, path)).Distinct()];
    }

    internal override TextFit FindFit(string? field, ReadOnlySpan<int> messagePath)
    {
        ProtoMessage? message = Follow(messagePath.IsEmpty ? [0] : messagePath, countsMaps: true);
        if (field is null || message?.ByName.GetValueOrDefault(field) is not { IsRepeated: false } found) return TextFit.Mixed;
        if (found.Type is (>= ProtoType.Int64 and <= ProtoType.Fixed32) or ProtoType.UInt32 or >= ProtoType.SFixed32)
            return TextFit.WholeNumber;
        bool isText = found.Type is ProtoType.String or ProtoType.Bytes || found.Message?.FullName == "google.protobuf.StringValue";
        return isText ? TextFit.OptionalText : TextFit.Mixed;
    }

    internal override ColumnType FindColumnType(string field, ReadOnlySpan<int> messagePath) =>
        Follow(messagePath.IsEmpty ? [0] : messagePath, countsMaps: true)?.ByName.GetValueOrDefault(field) is { } found
            ? new ColumnType(KindOf(found), found.IsRepeated)
            : default;

    private static ColumnKind KindOf(ProtoField field) => field switch
    {
        { Message.FullName: "google.protobuf.Timestamp" } => ColumnKind.Instant,
        { Message: { File.Name: "google/protobuf/wrappers.proto", Fields: [var wrapped] } } => KindOf(wrapped),
        { Message: not null } => ColumnKind.Other,
        { Enum: not null } or { Type: ProtoType.String } => ColumnKind.Text,
        { Type: ProtoType.Bool } => ColumnKind.Boolean,
        { Type: ProtoType.Bytes } => ColumnKind.Base64Bytes,
        _ => ColumnKind.Number,
    };

    private static ProtobufSchema Load(ProtoLinker linker, string text, bool isNew, string? missingImport)
    {
        ProtoFile file = linker.Load(linker.Read(FileName, text), isNew);
        if (isNew) ProtoRules.Check(file);
        return new ProtobufSchema(file, linker.Symbols) { MissingImport = missingImport };
    }

    private ProtoOptions NewOptions() => new(_symbols, new ProtoLimits());

    /// <summary>Some serializers don't count the entries of maps. If that gives another message, the payload decides.</summary>
    private ProtoMessage MessageAt(ReadOnlySpan<int> path, WireValue[] payload)
    {
        if (path.IsEmpty) path = (int[])[0];
        ProtoMessage? usual = Follow(path, countsMaps: true);
        ProtoMessage? other = Follow(path, countsMaps: false);
        if (usual is not null && other is not null && usual != other && CountUnknown(other) < CountUnknown(usual)) return other;
        return usual ?? other
            ?? throw new SchemaException($"The schema has no message at the indexes [{string.Join(", ", path.ToArray().Take(20))}].");

        int CountUnknown(ProtoMessage message) => new MessageValues(message, payload, _symbols, depth: 0).Unknown.Count;
    }

    private ProtoMessage? Follow(ReadOnlySpan<int> path, bool countsMaps)
    {
        // A file that only passes another one on stands for that.
        ProtoScope? scope = _file is { Messages: [], Imported: [(var passedOn, true)] } ? passedOn : _file;
        foreach (int index in path)
            scope = (countsMaps ? scope?.Messages : scope?.Messages.Where(static one => !one.IsMapEntry))?.ElementAtOrDefault(index);
        return scope is ProtoMessage { IsMapEntry: false } found ? found : null;
    }
}
