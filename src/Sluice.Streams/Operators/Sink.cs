using System.Buffers;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Operators;

/// <summary>Serializes records for a topic.</summary>
internal sealed class Sink<TKey, TValue>(TaskContext task, string topic, ISerde<TKey> keys, ISerde<TValue> values)
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly int _windowBytes = (keys as IWindowedSerde)?.WindowBytes ?? 0;

    public void Write(in Item<TKey, TValue> item)
    {
        _buffer.ResetWrittenCount();
        if (item.Key.Exists) keys.Serialize(item.Key.Value, _buffer, new(MessageComponentType.Key, topic, item.Headers));
        int keyBytes = _buffer.WrittenCount;
        if (item.Value.Exists) values.Serialize(item.Value.Value, _buffer, new(MessageComponentType.Value, topic, item.Headers));

        ReadOnlyMemory<byte>? key = null, value = null;
        if (item.Key.Exists) key = _buffer.WrittenMemory[..keyBytes];
        if (item.Value.Exists) value = _buffer.WrittenMemory[keyBytes..];
        task.Send(new OutputRecord(topic, key, value, item.Time, item.Headers, item.Key.Exists ? _windowBytes : 0));
    }
}
