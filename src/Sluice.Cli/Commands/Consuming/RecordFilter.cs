using System.Text;
using System.Text.RegularExpressions;
using Sluice.Cli.Commands.Records;
using Sluice.Inspection.Schemas;

namespace Sluice.Cli.Commands.Consuming;

/// <summary>Finds the records in whose key or value a regular expression occurs.</summary>
internal sealed class RecordFilter(string pattern, RecordDecoding? decoding = null)
{
    private readonly Regex _regex = Parse(pattern);
    private char[] _text = [];

    /// <summary>True if a value began with the id of a schema, and nothing was decoded.</summary>
    public bool HasMissedSchema { get; private set; }

    public bool Matches(in ConsumeResult<byte[]?, byte[]?> record)
    {
        HasMissedSchema |= decoding is null && FieldDecoder.HasId(record.Value);
        return (record.Value is not null && Matches(RecordDecoding.Choose(decoding?.DecodeValue(record), record.Value)))
            || (record.Key is not null && Matches(RecordDecoding.Choose(decoding?.DecodeKey(record), record.Key)));
    }

    private static Regex Parse(string pattern)
    {
        try
        {
            // With backtracking, one record can take years.
            return new Regex(pattern, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
        }
        catch (NotSupportedException)
        {
            return new Regex(pattern, RegexOptions.CultureInvariant); // It looks around, refers back, or is very large.
        }
        catch (RegexParseException e)
        {
            throw CommandFailedException.Usage($"--filter needs a regular expression.\n{e.Message}");
        }
    }

    private bool Matches(ReadOnlySpan<byte> bytes)
    {
        if (_text.Length < bytes.Length) _text = new char[bytes.Length];
        return _regex.IsMatch(_text.AsSpan(0, Encoding.UTF8.GetChars(bytes, _text)));
    }
}
