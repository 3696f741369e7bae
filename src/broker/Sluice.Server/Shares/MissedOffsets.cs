using Sluice.Protocol.Wire;

namespace Sluice.Server.Shares;

/// <summary>Offsets that retention has deleted before a share group finished them. The next member that fetches is told.</summary>
/// <param name="LogStart">Where the log began then. A member that has noticed the same loss by itself recognizes it by this offset.</param>
internal readonly record struct MissedOffsets(long Count, long LogStart)
{
    private const uint CountTag = 10480;
    private const uint LogStartTag = 10481;

    /// <summary>Writes the tagged fields of a partition in a ShareFetch response.</summary>
    public void WriteTags(WireWriter writer)
    {
        writer.WriteUnsignedVarint(Count == 0 ? 0u : 2u);
        if (Count == 0) return;
        WriteTag(writer, CountTag, Count);
        WriteTag(writer, LogStartTag, LogStart);
    }

    private static void WriteTag(WireWriter writer, uint tag, long value)
    {
        writer.WriteUnsignedVarint(tag);
        writer.WriteUnsignedVarint(sizeof(long));
        writer.WriteInt64(value);
    }
}
