using System.Text.Unicode;

namespace Sluice.Schemas.Protobuf;

/// <summary>
/// Converts options between their text and the message that a descriptor has for them. The way there and back gives all spellings of an
/// option one form. Registries accept options that nothing declares, so those stay in the text, and descriptors go without them.
/// </summary>
internal sealed class ProtoOptions(ProtoSymbols symbols, ProtoLimits limits)
{
    /// <summary>The default in its usual spelling, or null if the field has none that fits.</summary>
    public static OptionValue? DefaultOf(ProtoField field)
    {
        if (field.IsRepeated || field.Option("default") is not { Text: { } text } value) return null;
        if (field.Type is ProtoType.String or ProtoType.Bytes) return value.Bytes is null ? null : value;
        return Scalars.ParseLiteral(field, text) is { } bits ? new OptionValue { Word = Scalars.FormatLiteral(field, bits) } : null;
    }

    public List<ProtoOption> Normalize(ProtoElement element)
    {
        if (element is { Options.Count: 0, EncodedOptions: null }) return element.Options;
        ReadOnlyMemory<byte> encoded = Encode(element, out List<ProtoOption> options);
        if (element is ProtoField field)
        {
            options.RemoveAll(option => option.Path is ["json_name"] && option.Value.Text == ProtoField.CamelCase(field.Name));
            if (DefaultOf(field) is { } value)
                options[options.FindIndex(option => option.Path is ["default"])] = new ProtoOption(["default"], value);
        }
        if (element.EncodedOptions is not null) encoded = element.EncodedOptions;
        if (!encoded.IsEmpty)
        {
            foreach ((ProtoField option, List<OptionValue> values) in Decode(BuiltInFiles.OptionsOf(element), [new(encoded)], depth: 0))
            {
                string[] path = [option.Extendee is null ? option.Name : $"({NameOf(option, element)})"];
                options.AddRange(values.Select(value => new ProtoOption(path, value)));
            }
        }
        return [.. options.OrderBy(option => option.Name.TrimStart('('), StringComparer.Ordinal)];
    }

    /// <param name="others">The options that are not declared, or whose values don't fit.</param>
    public ReadOnlyMemory<byte> Encode(ProtoElement element, out List<ProtoOption> others)
    {
        others = [];
        var all = new WireWriter();
        foreach (ProtoOption option in element.Options)
        {
            var single = new WireWriter();
            bool isEncoded = option.Path is not ["default" or "json_name"]
                && TryEncode(BuiltInFiles.OptionsOf(element), option, element, single);
            if (isEncoded) all.WriteRaw(single.Written.Span);
            else others.Add(option);
        }
        return all.Written;
    }

    /// <summary>The text format calls a group by the name of its message.</summary>
    private static ProtoField? FindField(ProtoMessage message, string name)
    {
        if (message.ByName.TryGetValue(name, out ProtoField? field) && field.Name == name) return field;
        return message.ByName.TryGetValue(name.ToLowerInvariant(), out field) && field.WireType == WireType.StartGroup ? field : null;
    }

    /// <summary>The full name needs a leading dot only if it would mean something else here.</summary>
    private string NameOf(ProtoField extension, ProtoElement owner) =>
        FindExtension(extension.FullName, BuiltInFiles.OptionsOf(owner), owner) == extension
            ? extension.FullName
            : $".{extension.FullName}";

    private ProtoField? FindExtension(string name, ProtoMessage extendee, ProtoElement owner) =>
        (ProtoField?)symbols.Find(name, owner.FullName, found => symbols.Extends(found, extendee), limits);

    private bool TryEncode(ProtoMessage message, ProtoOption option, ProtoElement owner, WireWriter writer)
    {
        string name = option.Path[0];
        ProtoField? field = name[0] is '(' or '[' ? FindExtension(name[1..^1], message, owner) : FindField(message, name);
        if (field is null) return false;
        OptionValue value = option.Path.Length == 1 ? option.Value : new OptionValue { Fields = [option with { Path = option.Path[1..] }] };
        if (value.Items is null) return TryEncode(field, value, owner, writer);
        return field.IsRepeated && value.Items.TrueForAll(item => TryEncode(field, item, owner, writer));
    }

    private bool TryEncode(ProtoField field, OptionValue value, ProtoElement owner, WireWriter writer)
    {
        if (field.Message is { } message)
        {
            var inner = new WireWriter();
            if (value.Fields?.TrueForAll(part => TryEncode(message, part, owner, inner)) != true) return false;
            limits.Step(inner.Written.Length);
            writer.Write(field, new WireValue(inner.Written));
        }
        else if (field.Type is ProtoType.String or ProtoType.Bytes)
        {
            if (value.Bytes is null || (field.Type == ProtoType.String && !Utf8.IsValid(value.Bytes))) return false;
            writer.Write(field, new WireValue(value.Bytes));
        }
        else if (value.Text is { } text && Scalars.ParseLiteral(field, text) is { } bits) writer.Write(field, new WireValue(Bits: bits));
        else return false;
        return true;
    }

    private IEnumerable<(ProtoField Field, List<OptionValue> Values)> Decode(ProtoMessage message, WireValue[] parts, int depth)
    {
        foreach ((ProtoField field, ArraySegment<WireValue> values) in new MessageValues(message, parts, symbols, depth).Fields)
        {
            List<OptionValue> items = field.IsRepeated
                ? [.. MessageValues.Unpack(field, values).Select(item => DecodeValue(field, [item], depth))]
                : [DecodeValue(field, [.. values], depth)];
            if (field.IsMap) items = [.. items.OrderBy(entry => entry.Fields!.FirstOrDefault()?.Value.Text, StringComparer.Ordinal)];
            yield return (field, items);
        }
    }

    private OptionValue DecodeValue(ProtoField field, WireValue[] parts, int depth)
    {
        limits.Step(field.FullName.Length);
        if (field.Type is ProtoType.String or ProtoType.Bytes) return new OptionValue { Bytes = parts[^1].Bytes.ToArray() };
        if (field.Message is not { } message) return new OptionValue { Word = Scalars.FormatLiteral(field, parts[^1].Bits) };
        var fields = new List<ProtoOption>();
        foreach ((ProtoField inner, List<OptionValue> values) in Decode(message, parts, depth + 1))
        {
            string name = inner.Extendee is null ? inner.Name : inner.JsonName;
            fields.Add(new ProtoOption([name], inner.IsRepeated ? new OptionValue { Items = values } : values[0]));
        }
        return new OptionValue { Fields = fields };
    }
}
