using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Sluice.Base;
using Sluice.Schemas;

namespace Sluice.Inspection.Schemas;

/// <summary>Turns JSON into keys or values that <see cref="FieldDecoder"/> and Confluent's deserializers read, for one writer.</summary>
public sealed class FieldEncoder
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly ParsedSchema _schema;
    private readonly WriterSchemaId _id;
    private readonly MessageComponentType _part;
    private readonly int[] _path;
    private readonly byte[] _frame;

    private FieldEncoder(ParsedSchema schema, WriterSchemaId id, MessageComponentType part, int[] path)
    {
        (_schema, _id, _part, _path) = (schema, id, part, path);
        if (id.Guid is { } guid) _bytes.Write<byte>([1, .. guid.ToByteArray(bigEndian: true)]);
        else SchemaFrame.Write(_bytes, id.Number);
        if (schema.Language == SchemaLanguage.Protobuf)
        {
            int[] numbers = path is [] or [0] ? [0] : [path.Length, .. path];
            foreach (int number in numbers) _bytes.Advance(Varint.WriteInt32(_bytes.GetSpan(Varint.MaxSize32), number));
        }
        _frame = _bytes.WrittenSpan.ToArray();
    }

    public WriterSchemaId Id => _id;

    private string PartName => _part == MessageComponentType.Key ? "key" : "value";

    /// <param name="registry">Has the schema.</param>
    /// <param name="wanted">
    /// A <see cref="SchemaChoice"/>, or nothing for the topic's subject. A <c>#</c> and the name or path of a Protobuf message may follow.
    /// </param>
    /// <param name="topic">The topic that gets the records.</param>
    /// <param name="part">Keys or values.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="FormatException">Nothing can be written with this schema.</exception>
    public static async Task<FieldEncoder> CreateAsync(
        SchemaRegistryClient registry, string wanted, string topic, MessageComponentType part, CancellationToken cancellation = default)
    {
        int mark = wanted.LastIndexOf('#');
        (string name, string message) = mark < 0 ? (wanted, "") : (wanted[..mark], wanted[(mark + 1)..]);
        string ownSubject = SchemaChoice.SubjectOf(topic, part);
        var choice = SchemaChoice.Parse(name is "" ? ownSubject : name);
        WriterSchemaId id = choice.Id ?? new WriterSchemaId((await choice.FindAsync(registry, cancellation)).Id);
        RegistrySchema stored = await registry.GetWithReferencesAsync(id, choice.Subject ?? ownSubject, cancellation);
        if (stored.NeedsEncryption)
            throw new FormatException($"A rule of the schema {id} says that records must be encrypted. Use Confluent's serializers.");
        try
        {
            ParsedSchema schema = SchemaText.Parse(stored, out _);
            return new FieldEncoder(schema, id, part, FindPath(schema, message));
        }
        catch (SchemaException invalid)
        {
            throw new FormatException($"The schema {id} can't be used. {invalid.Message}", invalid);
        }
    }

    /// <summary>Returns bytes that are valid until the next call. Where the schema wants a string, its quotes may be left out.</summary>
    /// <exception cref="FormatException">The text is not JSON, or doesn't fit the schema.</exception>
    public ReadOnlyMemory<byte> Encode(ReadOnlyMemory<byte> text)
    {
        if (!Utf8.IsValid(text.Span)) throw new FormatException($"The {PartName} is not JSON, because it is not UTF-8.");
        if (TryEncode(text) is not { } problem) return _bytes.WrittenMemory;
        bool isBare = text.Span.TrimStart(" \t\r\n"u8) is not [(byte)'{' or (byte)'[' or (byte)'"' or 0, ..];
        return isBare && TryEncode(Encoding.UTF8.GetBytes(JsonLiterals.Quote(Encoding.UTF8.GetString(text.Span)))) is null
            ? _bytes.WrittenMemory
            : throw new FormatException(problem);
    }

    /// <summary>Returns the headers for an encoded field. Readers believe a header first, so an old one must not stay.</summary>
    public Headers? Mark(Headers? headers)
    {
        if (_id.Guid is null && headers is null) return null;
        string name = SchemaFrame.HeaderFor(_part);
        var marked = new Headers(headers ?? []);
        marked.Remove(name);
        return _id.Guid is null ? marked : marked.Add(name, _frame);
    }

    private static int[] FindPath(ParsedSchema schema, string message)
    {
        if (message is "") return [];
        if (schema.Language != SchemaLanguage.Protobuf) throw new SchemaException($"Only Protobuf has messages. Leave out #{message}.");
        int?[] indexes = [.. message.Split('.').Select(SchemaChoice.ParseNumber)];
        return indexes.Contains(null) ? schema.MessagePathOf(message) : [.. indexes.OfType<int>()];
    }

    /// <summary>Returns the problem, or null.</summary>
    private string? TryEncode(ReadOnlyMemory<byte> json)
    {
        _bytes.ResetWrittenCount();
        if (_id.Guid is null) _bytes.Write(_frame);
        try
        {
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = JsonBuffer.MaxDepth });
            _schema.Encode(document.RootElement, _path, _bytes);
            return null;
        }
        catch (JsonException e)
        {
            string line = e.LineNumber > 0 ? $"line {e.LineNumber + 1}, " : "";
            return $"The {PartName} is not JSON: see {line}byte {e.BytePositionInLine + 1}.";
        }
        catch (SchemaException misfit)
        {
            return $"The {PartName} doesn't fit the schema {_id}. {misfit.Message}";
        }
    }
}
