using System.Buffers.Binary;
using Sluice.Base;

namespace Sluice.Storage.Journal;

/// <summary>
/// The header of a copy of some bytes of a segment. A journal file is a sequence of such headers, each followed by its bytes. All numbers
/// are big-endian: the CRC-32C of the rest of the entry (4 bytes), and then the parameters in their order.
/// </summary>
/// <param name="Length">How many bytes follow the header.</param>
/// <param name="Ticket">The id of the <see cref="JournalTicket"/> that the folder of the log must have.</param>
/// <param name="BaseOffset">Names the segment.</param>
/// <param name="Position">Where the bytes belong in the segment's log file.</param>
/// <param name="FlushedBytes">How much of the journal file was flushed before. No crash can have torn an entry in that part.</param>
internal readonly record struct JournalEntry(int Length, ulong Ticket, long BaseOffset, int Position, int FlushedBytes)
{
    public const int HeaderSize = 32;

    /// <summary>Writing more than this twice costs more than a flush of its own.</summary>
    public const int MaxLength = 128 << 10;

    public int Size => HeaderSize + Length;

    public static JournalEntry Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt32BigEndian(bytes[4..]), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[16..]), BinaryPrimitives.ReadInt32BigEndian(bytes[24..]),
        BinaryPrimitives.ReadInt32BigEndian(bytes[28..]));

    /// <summary>Returns true if the bytes from which the header was read have the whole entry, as it was written.</summary>
    public bool IsIntact(ReadOnlySpan<byte> bytes)
    {
        if (Length is <= 0 or > MaxLength || Size > bytes.Length || Position < 0) return false;
        return BinaryPrimitives.ReadUInt32BigEndian(bytes) == Crc32C.Compute(bytes[4..Size]);
    }

    /// <summary>Writes the header in front of the copied bytes, which must be in their place.</summary>
    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32BigEndian(bytes[4..], Length);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], Ticket);
        BinaryPrimitives.WriteInt64BigEndian(bytes[16..], BaseOffset);
        BinaryPrimitives.WriteInt32BigEndian(bytes[24..], Position);
        BinaryPrimitives.WriteInt32BigEndian(bytes[28..], FlushedBytes);
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Crc32C.Compute(bytes[4..Size]));
    }
}
