using System.Buffers.Binary;
using System.Text;
using Sluice.Base;
using Sluice.Storage.Checkpoints;

namespace Sluice.Storage.Journal;

/// <summary>
/// The header of a copy of some batches of a segment, which follow it in the journal file. The header has a checksum of its own, so that
/// corruption among the batches leaves it known where they belong.
/// A round is a sequence of entries, padded with zeros to a sector, or with <c>O_DIRECT</c> to 4 KiB. All numbers are big-endian:
/// <code>
/// 0  int64  generation                               40 int64 offset after the last batch
/// 8  uint32 CRC-32C of the rest of the header        48 int64 ticket
/// 12 uint32 CRC-32C of the batches                   56 int64 base offset of the segment
/// 16 int32  length of the batches                    64 uuid  topic id
/// 20 int32  their position in the segment            80 int8  1 if the folder was never flushed
/// 24 int32  bytes of the file flushed before         81 uint8 length of the folder's name
/// 28 int32  leader epoch, −1 if in the checkpoint    82       that name, and then whole batches
/// 32 int64  start offset of that epoch
/// </code>
/// <c>FirstJournalFormat</c> describes and reads the files of releases 0.4.0 to 0.6.0.
/// </summary>
/// <param name="Address">The segment.</param>
/// <param name="Position">Where the batches belong in the segment's log file.</param>
/// <param name="Length">How many bytes they have.</param>
/// <param name="EndOffset">The offset after the last batch.</param>
internal readonly record struct JournalEntry(JournalAddress Address, int Position, int Length, long EndOffset)
{
    /// <summary>The size of a header without the name of the folder.</summary>
    public const int HeaderSize = 82;

    public const int MaxHeaderSize = HeaderSize + byte.MaxValue;

    /// <summary>Writing more than this twice costs more than a flush of its own.</summary>
    public const int MaxLength = 256 << 10;

    public static readonly EpochEntry NoEpoch = new(-1, 0);

    /// <summary>The leader epoch of the batches, if the log's checkpoint of epochs may lack it.</summary>
    public EpochEntry Epoch { get; init; } = NoEpoch;

    /// <summary>True if the folder was never flushed, so that a power cut may take it, its topic id, or its first segment.</summary>
    public bool IsFolderNew { get; init; }

    /// <summary>How much of the journal file was flushed before. No crash can have torn an entry in that part.</summary>
    public int FlushedBytes { get; init; }

    /// <summary>The CRC-32C of the batches.</summary>
    public uint Checksum { get; init; }

    public int BatchesAt => HeaderSize + Address.Folder.Length;

    public int Size => BatchesAt + Length;

    /// <summary>Returns null unless the bytes begin with an intact header that was written in this use of the file.</summary>
    public static JournalEntry? Read(ReadOnlySpan<byte> bytes, ulong generation)
    {
        if (bytes.Length < HeaderSize || BinaryPrimitives.ReadUInt64BigEndian(bytes) != generation) return null;
        int size = HeaderSize + bytes[81];
        if (size > bytes.Length || BinaryPrimitives.ReadUInt32BigEndian(bytes[8..]) != SumOf(bytes[..size])) return null;

        var address = new JournalAddress(
            BinaryPrimitives.ReadUInt64BigEndian(bytes[48..]), Encoding.ASCII.GetString(bytes[HeaderSize..size]), Uuid.Read(bytes[64..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[56..]));
        var entry = new JournalEntry(
            address, BinaryPrimitives.ReadInt32BigEndian(bytes[20..]), BinaryPrimitives.ReadInt32BigEndian(bytes[16..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[40..]))
        {
            Checksum = BinaryPrimitives.ReadUInt32BigEndian(bytes[12..]),
            FlushedBytes = BinaryPrimitives.ReadInt32BigEndian(bytes[24..]),
            Epoch = new EpochEntry(BinaryPrimitives.ReadInt32BigEndian(bytes[28..]), BinaryPrimitives.ReadInt64BigEndian(bytes[32..])),
            IsFolderNew = bytes[80] != 0,
        };
        bool hasPlace = entry.Length is > 0 and <= MaxLength && entry.Position >= 0 && entry.Position <= int.MaxValue - entry.Length;
        return hasPlace && address.BaseOffset >= 0 ? entry : null;
    }

    /// <summary>Writes the header. The generation is secret, so no producer can make a record look like a header.</summary>
    public void Write(Span<byte> bytes, ulong generation)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, generation);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[12..], Checksum);
        BinaryPrimitives.WriteInt32BigEndian(bytes[16..], Length);
        BinaryPrimitives.WriteInt32BigEndian(bytes[20..], Position);
        BinaryPrimitives.WriteInt32BigEndian(bytes[24..], FlushedBytes);
        BinaryPrimitives.WriteInt32BigEndian(bytes[28..], Epoch.Epoch);
        BinaryPrimitives.WriteInt64BigEndian(bytes[32..], Epoch.StartOffset);
        BinaryPrimitives.WriteInt64BigEndian(bytes[40..], EndOffset);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[48..], Address.Ticket);
        BinaryPrimitives.WriteInt64BigEndian(bytes[56..], Address.BaseOffset);
        Address.TopicId.Write(bytes[64..]);
        bytes[80] = IsFolderNew ? (byte)1 : (byte)0;
        bytes[81] = checked((byte)Encoding.ASCII.GetBytes(Address.Folder, bytes[HeaderSize..]));
        BinaryPrimitives.WriteUInt32BigEndian(bytes[8..], SumOf(bytes[..BatchesAt]));
    }

    private static uint SumOf(ReadOnlySpan<byte> header) => Crc32C.Append(Crc32C.Compute(header[..8]), header[12..]);
}
