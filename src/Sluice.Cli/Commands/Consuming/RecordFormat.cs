using System.Text;
using System.Text.RegularExpressions;
using Sluice.Cli.Commands.Records;
using Sluice.Cli.Support.Terminals;
using Part = System.Action<Sluice.ConsumeResult<byte[]?, byte[]?>>;

namespace Sluice.Cli.Commands.Consuming;

/// <summary>Writes records as the text of <c>--format</c> says.</summary>
internal sealed partial class RecordFormat
{
    /// <summary>For the help.</summary>
    public const string Placeholders =
        "%t topic, %p partition, %o offset, %k key, %v or %s value, %h headers, %d time, %K and %V the sizes of key and value, %% a "
        + "percent sign. %k, %v and %h can be followed by {hex}, {base64}, {json} or {utf8}, and %d by {unix} for milliseconds";

    private readonly OutputBuffer _output;
    private readonly FieldWriter _fields;
    private readonly RecordDecoding? _decoding;
    private readonly Part[] _parts;

    /// <param name="format">The format. It gets a line break unless it ends with one, or with <c>\c</c>.</param>
    /// <param name="output">Gets the text.</param>
    /// <param name="isTerminal">True if a terminal shows the text.</param>
    /// <param name="decoding">Decodes keys and values, or null. Hex, Base64 and sizes are always those of the stored bytes.</param>
    /// <exception cref="CommandFailedException">A placeholder is unknown.</exception>
    public RecordFormat(string format, OutputBuffer output, bool isTerminal, RecordDecoding? decoding = null)
    {
        _decoding = decoding;
        _output = output;
        _fields = new FieldWriter(output, isTerminal);
        string text = Backslashes.Replace(format);
        text = text switch { [.. string line, '\\', 'c'] => line, [.., '\n'] => text, _ => text + "\n" };
        _parts = [.. Token().Matches(text).Select(static match => match.Value).Select(Parse)];
    }

    public void Write(ConsumeResult<byte[]?, byte[]?> record)
    {
        foreach (Part part in _parts) part(record);
    }

    [GeneratedRegex(@"%[kvshd]\{\w+\}|%.?|[^%]+")]
    private static partial Regex Token();

    private Part Parse(string token) => token switch
    {
        "%%" => _ => _output.Write("%"u8),
        "%t" => record => _output.Write(record.Topic),
        "%p" => record => _output.WriteNumber(record.Partition),
        "%o" => record => _output.WriteNumber(record.Offset.Value),
        "%K" => record => _output.WriteNumber(record.Key?.Length ?? -1),
        "%V" => record => _output.WriteNumber(record.Value?.Length ?? -1),
        "%d" => record => WriteTime(record.Timestamp.UnixMilliseconds),
        "%d{unix}" => record => _output.WriteNumber(record.Timestamp.UnixMilliseconds),
        ['%', ..] => ParseDecoded(token) ?? ParseField(token),
        _ => ParseText(token),
    };

    private Part ParseText(string text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        return _ => _output.Write(bytes);
    }

    private Part? ParseDecoded(string token)
    {
        if (_decoding is null || token is not ['%', 'k' or 'v' or 's', .. "" or "{utf8}" or "{json}"]) return null;
        FieldWriter.Encode encode = Find(token[2..])!;
        return token[1] == 'k'
            ? record => encode(RecordDecoding.Choose(_decoding.DecodeKey(record), record.Key), record.Key is null)
            : record => encode(RecordDecoding.Choose(_decoding.DecodeValue(record), record.Value), record.Value is null);
    }

    private Part ParseField(string token) => token switch
    {
        ['%', 'k', .. string name] when Find(name) is { } encode => record => encode(record.Key, record.Key is null),
        ['%', 'v' or 's', .. string name] when Find(name) is { } encode => record => encode(record.Value, record.Value is null),
        ['%', 'h', .. string name] when Find(name) is { } encode => record => WriteHeaders(record.Headers, encode),
        _ => throw CommandFailedException.Usage($"--format: {token} is unknown.\nThere are {Placeholders}."),
    };

    private FieldWriter.Encode? Find(string nameInBraces) => _fields.Find(nameInBraces.Trim('{', '}'));

    private void WriteTime(long unixMs)
    {
        if (RecordTime.TryFormat(unixMs, _output.GetSpan(RecordTime.Length))) _output.Advance(RecordTime.Length);
        else _output.WriteNumber(unixMs);
    }

    private void WriteHeaders(Headers headers, FieldWriter.Encode encode)
    {
        for (int i = 0; i < headers.Count; i++)
        {
            if (i > 0) _output.Write(","u8);
            _fields.WriteName(headers[i].Key);
            _output.Write(":"u8);
            encode(headers[i].Value.Span, headers[i].ValueIsNull);
        }
    }
}
