using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Sluice.Base.Buffers;
using Sluice.Storage.Disks;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.TestKit;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>Where the journal takes its bytes from, and how it uses a file that is written past the page cache.</summary>
public sealed class JournalWriteTests : IDisposable
{
    private readonly LogFixture _fixture = new(LogFixture.Flushing);
    private readonly UncachedFile _file = new();
    private readonly FlushJournal _journal;

    public JournalWriteTests()
    {
        _fixture.Directory.StartJournal();
        _fixture.AppendOk(new Batch());
        FlushWork work = _fixture.Log.BeginFlush(1)!;
        work.Run();
        _fixture.Log.CompleteFlush(work);
        _journal = new FlushJournal(_fixture.Directory, Stub.Of<IDisk>((call, _) => call switch
        {
            nameof(IDisk.Open) => _file,
            nameof(IDisk.SyncDirectory) => null,
            _ => false,
        }));
    }

    /// <summary>Linux would refuse other writes, and the ordinary ones that replace them would hide that.</summary>
    [Theory]
    [InlineData(10, 1, 2)]
    [InlineData(100_000, 12, 4)]
    public void Each_write_has_whole_blocks_and_begins_at_one_in_the_file_and_in_memory(int valueBytes, int entries, int writes)
    {
        LogTail[] tails = [.. Enumerable.Repeat(Admit(valueBytes), entries)];

        _journal.Commit(tails);
        _journal.Commit(tails);

        Assert.Equal(Enumerable.Repeat((0L, 0, 0L), writes), _file.Remainders);
    }

    [Fact]
    public void Most_rounds_of_a_new_file_overwrite_zeros_and_flush_only_data()
    {
        for (int i = 0; i < 1_000; i++)
        {
            LogTail tail = Admit(10);
            _journal.Commit([tail]);
            tail.Complete(_fixture.Log.State);
        }

        Assert.InRange(_file.DataFlushes, 950, 999);
    }

    [Fact]
    public void A_file_is_closed_when_it_is_sealed()
    {
        _journal.Commit([Admit(10)]);
        Assert.False(_file.IsClosed);

        _journal.Seal();

        Assert.True(_file.IsClosed);
    }

    [Theory]
    [InlineData(16_384, 0, 31, true)]
    [InlineData(16_384, 0, 32, false)]
    [InlineData(16_384, 31, 31, true)]
    [InlineData(16_385, 0, 0, false)]
    [InlineData(10_000, 52, 0, true)] // It doesn't fit before the end of the ring.
    public void A_small_append_stays_in_memory_until_later_ones_have_filled_the_ring(int bytes, int earlier, int later, bool stays)
    {
        LogTail tail = Admit(10) with { Length = bytes };
        var other = new JournalTicket(_fixture.Log.State, _journal, 99);
        byte[] appended = [.. Enumerable.Range(1, bytes).Select(static i => (byte)i)], copy = new byte[bytes];
        NativeSlice[] filler = [Pin(copy)], slices = [Pin(appended.AsSpan(..100)), Pin(appended.AsSpan(100..))];

        for (int i = 0; i < earlier; i++) _journal.Recent.Add(other, 0, filler, bytes);
        _journal.Recent.Add(tail.Ticket, tail.Position, slices, bytes);
        for (int i = 0; i < later; i++) _journal.Recent.Add(other, 0, filler, bytes);

        Assert.Equal((stays, stays), (_journal.Recent.TryCopy(tail, copy), copy.SequenceEqual(appended)));
    }

    [Theory]
    [InlineData(false, new[] { 0, 0, 1, 1 })]
    [InlineData(true, new[] { 0, 1, 2, 3 })]
    public void A_round_flushes_more_than_the_data_only_if_the_file_has_grown_or_got_more_room(bool isOld, int[] dataFlushes)
    {
        IDisk disk = Stub.Of<IDisk>(
            (call, _) => call switch { nameof(IDisk.Open) => _file, nameof(IDisk.SyncDirectory) => null, _ => isOld });
        using var file = new JournalFile(_fixture.Directory, disk, generation: 42, isOld ? 1 << 20 : 0) { ReplayBytes = 1_000 };

        foreach (int expected in dataFlushes)
        {
            file.Append(new byte[2 * IUncachedFile.BlockBytes], 100);
            file.Flush();
            Assert.Equal(expected, _file.DataFlushes);
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        _fixture.Dispose();
    }

    private static NativeSlice Pin(ReadOnlySpan<byte> bytes)
    {
        byte[] pinned = GC.AllocateArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(pinned);
        return NativeBatch.SliceOf(pinned);
    }

    /// <summary>The tail is two appends, so its bytes are read from the segment.</summary>
    private LogTail Admit(int valueBytes)
    {
        _fixture.AppendOk(new Batch());
        _fixture.AppendOk(new Batch { ValueSize = valueBytes });
        LogTail tail = LogTail.Of(_fixture.Log.State)!.Value;
        Assert.True(_journal.TryAdmit(tail));
        return tail;
    }

    private sealed class UncachedFile : IDiskFile, IUncachedFile
    {
        /// <summary>For each write, how far it is from the borders of blocks.</summary>
        public List<(long Position, int Length, long Address)> Remainders { get; } = [];

        public bool IsClosed { get; private set; }

        public int DataFlushes { get; private set; }

        public int Descriptor => -1;

        public long Length => throw new NotSupportedException();

        public void WriteUncached(long position, ReadOnlySpan<byte> bytes)
        {
            const int block = IUncachedFile.BlockBytes;
            long address = Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref MemoryMarshal.GetReference(bytes));
            Remainders.Add((position % block, bytes.Length % block, address % block));
        }

        public void Flush() => Assert.False(IsClosed);

        public void FlushData() => DataFlushes++;

        public void Dispose() => IsClosed = true;

        public bool IsCached(long position, long length) => false;

        public int ReadAt(long position, Span<byte> into) => throw new NotSupportedException();

        public void WriteAt(long position, ReadOnlySpan<byte> bytes) => throw new NotSupportedException();

        public void WriteAt(long position, ReadOnlySpan<NativeSlice> slices) => throw new NotSupportedException();

        public void Truncate(long length) => throw new NotSupportedException();

        public void Allocate(long position, long length) => Assert.False(IsClosed);
    }
}
