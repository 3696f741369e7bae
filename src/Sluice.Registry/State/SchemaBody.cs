using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Sluice.Registry.State;

/// <summary>All that an id stands for. Metadata and rules are canonical JSON.</summary>
internal sealed record SchemaBody(string Type, string Text, Reference[] References, string? Metadata = null, string? RuleSet = null)
{
    public const string Avro = "AVRO";
    public const string Json = "JSON";
    public const string Protobuf = "PROTOBUF";

    public static SchemaBody Read(JsonElement json) => new(
        json.Text("schemaType") is { Length: > 0 } type ? type : Avro,
        json.Text("schema") ?? "",
        json.Field("references", JsonValueKind.Array) is { } references ? [.. references.EnumerateArray().Select(ReadReference)] : [],
        json.Field("metadata", JsonValueKind.Object)?.ToCanonical(),
        json.Field("ruleSet", JsonValueKind.Object)?.ToCanonical());

    /// <summary>
    /// A hash of the words of a text, in any order. Printers differ in spaces and order, so it finds the few schemas that are worth parsing
    /// when one is looked for that another registry has printed.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // A start is over before the runtime would optimize it.
    public static int HashWords(string text)
    {
        const ulong Odd = 0x9E3779B97F4A7C15;
        (ulong sum, ulong word) = (0, 0);
        foreach (char letter in text)
        {
            if (char.IsAsciiLetterOrDigit(letter)) word = ulong.RotateLeft((word ^ letter) * Odd, 29) * Odd;
            else (sum, word) = (sum + word, 0);
        }
        return (int)((sum + word) >> 32);
    }

    public void WriteFields(Utf8JsonWriter json, bool namesAvro)
    {
        if (namesAvro || Type != Avro) json.WriteString("schemaType", Type);
        if (References.Length > 0)
        {
            json.WriteStartArray("references");
            foreach (Reference reference in References)
            {
                json.WriteStartObject();
                json.WriteString("name", reference.Name);
                json.WriteString("subject", reference.Subject);
                json.WriteNumber("version", reference.Version);
                json.WriteEndObject();
            }
            json.WriteEndArray();
        }
        json.WriteRaw("metadata", Metadata);
        json.WriteRaw("ruleSet", RuleSet);
        json.WriteString("schema", Text);
    }

    public Guid ComputeGuid()
    {
        var bytes = new ArrayBufferWriter<byte>(Text.Length + 1);
        Encoding.UTF8.GetBytes(Text, bytes);
        foreach (Reference reference in References)
        {
            Encoding.UTF8.GetBytes(reference.Name + reference.Subject, bytes);
            BinaryPrimitives.WriteInt32BigEndian(bytes.GetSpan(sizeof(int)), reference.Version);
            bytes.Advance(sizeof(int));
        }
        if (Metadata is not null) Encoding.UTF8.GetBytes($"\u0001{Metadata}", bytes);
        if (RuleSet is not null) Encoding.UTF8.GetBytes($"\u0001{RuleSet}", bytes);
#pragma warning disable CA5351 // The format demands MD5. Whether two schemas are the same is decided by their texts.
        return new Guid(MD5.HashData(bytes.WrittenSpan), bigEndian: true);
#pragma warning restore CA5351
    }

    private static Reference ReadReference(JsonElement json) =>
        new(json.Text("name") ?? "", json.Text("subject") ?? "", json.Number("version") ?? 0);
}
