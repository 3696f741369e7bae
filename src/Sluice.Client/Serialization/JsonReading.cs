using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>Reads JSON. What System.Text.Json would refuse or overlook in the JSON of other languages is translated first.</summary>
internal sealed class JsonReading<T>(JsonTypeInfo<T> type)
{
    /// <summary>After a foreign record, so many are translated without a first try, whose exception would cost far more.</summary>
    private const int ForeignRun = 100;

    private readonly JsonTranslator _translator = new(type);
    private JsonMembers? _members;

    // Threads may overwrite each other's counts. The count chooses only the way, and never the result.
    private int _foreignLeft;

    public T Read(ReadOnlySpan<byte> data)
    {
        if (data is [0xEF, 0xBB, 0xBF, ..]) data = data[3..]; // a byte order mark
        JsonMembers members = _members ??= new JsonMembers(type);
        if (_foreignLeft > 0 || members.HaveSeparators(data))
        {
            bool isForeign = _translator.TryTranslate(data, out ReadOnlySpan<byte> translated);
            _foreignLeft = isForeign ? ForeignRun : Math.Max(_foreignLeft - 1, 0);
            return Read(isForeign ? translated : data, members);
        }
        try
        {
            return Read(data, members);
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException)
        {
            if (!_translator.TryTranslate(data, out ReadOnlySpan<byte> translated)) throw;
            _foreignLeft = ForeignRun;
            return Read(translated, members);
        }
    }

    private T Read(ReadOnlySpan<byte> json, JsonMembers members)
    {
        T value = JsonSerializer.Deserialize(json, type)!;
        members.ThrowIfNoneWasRead(json);
        return value;
    }
}
