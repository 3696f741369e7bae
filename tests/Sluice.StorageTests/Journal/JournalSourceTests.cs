using System.Buffers.Binary;
using Sluice.Base;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Recovery;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>Which entries a start finds in a journal file, in either format.</summary>
public sealed class JournalSourceTests : IDisposable
{
    private const ulong Generation = 0x5A5A_5A5A_5A5A_5A5A;
    private const int EntryBytes = JournalEntry.HeaderSize + 3 + 15;

    private readonly LogFixture _fixture = new();

    /// <summary>The second entry follows the first after some bytes, and says how much was flushed before it.</summary>
    [Theory]
    [InlineData(0, 0, EntryBytes, false)]
    [InlineData(4_095, 0, 9_999, false)]
    [InlineData(4_096, 0, EntryBytes + 4_096, true)]
    [InlineData(4_096, 0, EntryBytes + 4_095, false)]
    [InlineData(5, 7, EntryBytes + 1, true)]
    [InlineData(5, 7, EntryBytes, false)]
    [InlineData(1_000, 7, 9_999, true)]
    public void Entries_are_lost_if_flushed_bytes_are_neither_an_entry_nor_its_padding(int gap, byte filler, int flushed, bool hasLost)
    {
        using JournalSource source =
            Open(JournalFileKind.Entries, [.. Entry("t-0", 0), .. Enumerable.Repeat(filler, gap), .. Entry("t-0", 15, flushed)]);

        Assert.Equal([0, 15], source.ReadEntries().Select(static entry => entry.Header.Position));
        Assert.Equal(hasLost, source.HasLostEntries);
    }

    [Fact]
    public void A_round_whose_first_header_has_a_wrong_bit_is_found_after_garbage()
    {
        byte[] bytes = [.. Entry("t-0", 0), .. Enumerable.Repeat((byte)7, JournalFile.SectorBytes - EntryBytes), .. Entry("t-0", 15)];
        bytes[JournalFile.SectorBytes] ^= 1;

        using JournalSource source = Open(JournalFileKind.Entries, bytes);

        Assert.Equal(2, source.ReadEntries().Count);
    }

    [Fact]
    public void Entries_are_sorted_and_one_that_names_no_folder_of_a_partition_is_ignored()
    {
        Open(JournalFileKind.Entries, [.. Entry("t-0", 15), .. Entry("../t-0", 0), .. Entry("other", 0), .. Entry("t-0", 0)]).Dispose();
        using var contents = new JournalContents(_fixture.Disk, _fixture.Root);

        contents.Read(static () => []);

        Assert.Equal([0, 15], Assert.Single(contents.Entries).Value.Select(static entry => entry.Header.Position));
    }

    [Fact]
    public void The_file_is_read_again_only_for_bytes_outside_of_the_last_megabyte_that_was_read()
    {
        const int window = 1 << 20;
        byte[] bytes = new byte[window + 100];
        new Random(1).NextBytes(bytes);
        using JournalSource source = Open(JournalFileKind.Entries, bytes);
        var reads = new NthOperationFault(DiskOperationKind.Read, 0, default);
        _fixture.Memory.Faults = reads;

        foreach ((int position, int count, int readsSoFar) in ((int, int, int)[])
            [(0, 9, 1), (0, 9, 1), (window - 9, 9, 1), (window - 9, 10, 2), (window, 999, 2), (window + 100, 9, 2), (window - 10, 9, 3)])
        {
            Assert.Equal(bytes[position..Math.Min(position + count, bytes.Length)], source.Peek(position, count).ToArray());
            Assert.Equal(readsSoFar, reads.Seen);
        }
    }

    /// <summary>One field of the first entry is changed. The second has the position 7, and says that the first was flushed.</summary>
    [Theory]
    [InlineData(24, 0, "0 7", false)]
    [InlineData(24, int.MaxValue - (128 << 10), "2147352575 7", false)]
    [InlineData(24, int.MaxValue - (128 << 10) + 1, "7", true)]
    [InlineData(24, -1, "7", true)]
    [InlineData(12, 43, "7", false)]
    [InlineData(12, 0, "7", false)]
    [InlineData(4, 0, "7", true)]
    [InlineData(4, -9, "7", true)]
    [InlineData(4, 360, "7", true)]
    [InlineData(0, 1, "7", true)]
    public void An_entry_of_the_first_format_needs_a_ticket_a_place_and_its_checksum(int field, int value, string found, bool hasLost)
    {
        byte[] batches = [.. new Batch { BaseOffset = 3 }.Bytes(), .. new Batch { BaseOffset = 4 }.Bytes()];
        _fixture.Disk.CreateDirectory(_fixture.Path);
        foreach (string name in (string[])["sluice-journal-000000000000002a.deleted", "sluice-journal-none.deleted", "x"])
            _fixture.WriteFile($"{_fixture.Path}/{name}", []);
        var format = new FirstJournalFormat();
        format.AddTickets(_fixture.Disk, _fixture.Path);
        using JournalSource source = Open(JournalFileKind.FirstFormat, [.. OldEntry(field, value), .. OldEntry(28, 1)]);

        List<StoredEntry> entries = format.ReadEntries(source);

        Assert.Equal((found, hasLost), (string.Join(' ', entries.Select(static entry => entry.Header.Position)), source.HasLostEntries));
        Assert.All(entries, entry => Assert.Equal((5, true), (entry.Header.EndOffset, entry.Read(new byte[batches.Length]))));

        byte[] OldEntry(int at, int number)
        {
            byte[] entry = [.. new byte[32], .. batches];
            foreach ((int place, int content) in ((int, int)[])[(4, batches.Length), (12, 42), (24, 7), (at, number)])
                BinaryPrimitives.WriteInt32BigEndian(entry.AsSpan(place), content);
            int length = Math.Clamp(BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(4)), 0, batches.Length);
            if (at != 0) BinaryPrimitives.WriteUInt32BigEndian(entry, Crc32C.Compute(entry.AsSpan(4, 28 + length)));
            return entry;
        }
    }

    [Theory]
    [InlineData(IUncachedFile.BlockBytes - 1, false)]
    [InlineData(IUncachedFile.BlockBytes, true)]
    public void A_whole_block_of_zeros_before_the_first_entry_is_a_loss(int zeros, bool hasLost)
    {
        using JournalSource source = Open(JournalFileKind.Entries, [.. new byte[zeros], .. Entry("t-0", 0, flushedBytes: zeros + 1)]);

        Assert.Equal((1, hasLost), (source.ReadEntries().Count, source.HasLostEntries));
    }

    [Fact]
    public void Garbage_in_a_file_that_was_never_flushed_is_no_loss()
    {
        using JournalSource source = Open(JournalFileKind.Entries, [7, 7, 7]);

        Assert.Equal((0, false), (source.ReadEntries().Count, source.HasLostEntries));
    }

    [Fact]
    public void An_entry_of_the_longest_folder_name_is_found_and_the_part_that_is_cut_off_reads_as_zeros()
    {
        string folder = $"{new string('t', 249)}-99999";
        using JournalSource source = Open(JournalFileKind.Entries, Entry(folder, 0)[..^5]);
        byte[] batches = [.. Enumerable.Repeat((byte)7, 15)];

        StoredEntry entry = Assert.Single(source.ReadEntries());

        Assert.Equal((folder, false), (entry.Header.Address.Folder, entry.Read(batches)));
        Assert.Equal(new byte[15], batches);
    }

    public void Dispose() => _fixture.Dispose();

    private static byte[] Entry(string folder, int position, int flushedBytes = 0)
    {
        var header = new JournalEntry(new(1, folder, LogFixture.TopicId, 0), position, 15, 1) { FlushedBytes = flushedBytes };
        byte[] bytes = new byte[header.Size];
        header.Write(bytes, Generation);
        return bytes;
    }

    private JournalSource Open(JournalFileKind kind, byte[] bytes)
    {
        var name = new JournalName(kind, Generation);
        _fixture.WriteFile(name.PathIn(_fixture.Root), bytes);
        return new JournalSource(_fixture.Disk, name, name.PathIn(_fixture.Root));
    }
}
