using System.Text;
using Sluice.Inspection;
using Sluice.Protocol.Records;

namespace Sluice.WebConsole.Messages;

/// <summary>The key and the value of a record as people read them: as JSON in an internal topic, and otherwise as they are.</summary>
internal readonly ref struct Content
{
    public Content(scoped in RecordReader record, InternalTopicDecoder? decoder)
    {
        if (decoder?.Decode(record.Key, record.Value, record.ValueIsNull) is { } json)
        {
            Key = Encoding.UTF8.GetBytes(json.Key);
            Value = Encoding.UTF8.GetBytes(json.Value ?? "");
            IsDecoded = true;
        }
        else
        {
            Key = record.Key;
            Value = record.Value;
        }
    }

    public ReadOnlySpan<byte> Key { get; }

    public ReadOnlySpan<byte> Value { get; }

    public bool IsDecoded { get; }
}
