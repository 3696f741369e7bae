using Sluice.Base;
using Sluice.Storage.Ages;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Ages;

/// <summary>Each test begins with two segments of one record, which are 1,010 ms and 10 ms old.</summary>
public sealed class AgesFileTests : IDisposable
{
    private const long DownMs = 5_000;
    private const string Path = $"/data/{AgesFile.Name}";

    private readonly ManualTimeProvider _time = new();
    private LogFixture _fixture;

    public AgesFileTests()
    {
        _fixture = Start(new MemoryDisk(_time));
        Append(thenMs: 1_000);
        Log.Roll(NowMs);
        Append(thenMs: 10);
    }

    private long NowMs => Clock.NowMs(_time);

    private PartitionLog Log => _fixture.Log;

    private Arrivals Arrivals => Log.State.Arrivals;

    private AgesFile File => _fixture.Directory.Ages;

    [Theory]
    [InlineData("ages", 1_010, 10)]
    [InlineData("ages of no log", 1_010, 10)]
    [InlineData("high watermarks", 1_010, 10)]
    [InlineData("nothing", 0, 0)]
    public void The_time_between_two_starts_adds_no_age(string written, long firstMs, long secondMs)
    {
        if (written == "ages") File.Write([Log]);
        if (written == "ages of no log") File.Write([]);
        if (written == "high watermarks") _fixture.Directory.HighWatermarks.Write([]);

        Restart();

        Assert.Equal([new(1, firstMs), new(2, secondMs)], Arrivals.List(0));
        Assert.Equal((true, written == "nothing" ? 0 : DownMs), (File.WasRead, NowMs - File.Clock.ExpiryTimeMs(60_000)));
    }

    [Theory]
    [InlineData("nothing", 70_000)]
    [InlineData("wrong bit", 1_010)]
    [InlineData("replica gone", 1_010)]
    [InlineData("other directory", 1_010)]
    public void Stored_ages_count_only_if_their_line_is_intact_and_the_replica_has_stayed(string mishap, long ageMs)
    {
        using LogFixture other = Start(new MemoryDisk(_time));
        Arrivals.Restore([new(1, 70_000), new(2, 10)], logEndOffset: 2);
        (mishap == "other directory" ? other.Directory.Ages : File).Write([Log]);
        if (mishap == "other directory") _fixture.WriteFile(Path, other.ReadFile(Path));
        if (mishap == "wrong bit") _fixture.Memory.FlipBit(Path, _fixture.ReadFile(Path).Length - 2, bit: 0);

        Restart(beforeOpening: () =>
        {
            if (mishap == "replica gone") File.Write([]);
        });

        Assert.Equal(ageMs, Arrivals.AgeMs(1));
    }

    [Fact]
    public void Records_that_the_file_does_not_cover_are_no_older_than_those_before_them()
    {
        Arrivals.Restore([new(1, 5)], logEndOffset: 1);
        File.Write([Log]);
        _time.AdvanceMs(100);
        Log.Roll(NowMs);
        Append(thenMs: 100);

        Restart();

        Assert.Equal([new(1, 5), new(2, 5), new(3, 0)], Arrivals.List(0));
    }

    [Fact]
    public void A_step_of_the_clock_is_remembered_over_a_restart()
    {
        File.Clock.Compare();
        _time.JumpWall(1_000_000);
        File.Write([]);

        Restart();

        Assert.Equal(1_000_000 + DownMs, NowMs - File.Clock.ExpiryTimeMs(60_000));
        Assert.Equal([new(1, 1_010), new(2, 10)], Arrivals.List(0));
    }

    [Fact]
    public void A_truncation_and_an_old_copy_make_the_stored_ages_wrong_until_they_are_written()
    {
        Assert.Equal((false, false), (Arrivals.IsCut, Arrivals.HasInherited));
        Log.TruncateTo(1, NowMs);
        Assert.Equal([new(1, 1_010)], Arrivals.List(0));
        Log.Append([new Batch().Append() with { AgeMs = 70_000 }], 0, AppendOrigin.Client, NowMs);
        Assert.Equal((true, true, 70_000), (Arrivals.IsCut, Arrivals.HasInherited, Arrivals.AgeMs(2)));

        File.Write([Log]);

        Assert.Equal((false, false), (Arrivals.IsCut, Arrivals.HasInherited));
    }

    /// <summary>The times are how long ago. The wall clock has just jumped ahead by a second.</summary>
    [Theory]
    [InlineData(false, 100, 9_000, 9_000)]
    [InlineData(true, 100, 9_000, 100)]
    [InlineData(true, 100, 50, 50)]
    [InlineData(true, RecordAge.UnknownMs, 9_000, 8_000)]
    [InlineData(true, RecordAge.UnknownMs, 500, 0)]
    public void A_segment_is_no_older_than_its_arrival_and_its_timestamps(bool fromArrival, long arrivedMs, long stampedMs, long ageMs)
    {
        Log.Settings = Log.Settings with { CountsFromArrival = fromArrival };
        Arrivals.Restore([new(1, arrivedMs), new(2, 0)], logEndOffset: 2);
        File.Clock.Compare();
        _time.JumpWall(1_000);

        Assert.Equal(ageMs, NowMs - SegmentAge.CountsFromMs(Log.State, endOffset: 1, NowMs - stampedMs, NowMs));
        Assert.Equal(fromArrival ? 1_000 : 0, NowMs - SegmentAge.HorizonTimeMs(Log.State, NowMs));
    }

    [Theory]
    [InlineData("ages", 1_010, 10)]
    [InlineData("ages of no log", 10, 10)]
    [InlineData("nothing", RecordAge.UnknownMs, 0)]
    public void Remote_records_have_an_unknown_age_only_if_no_ages_were_ever_stored(string written, long remoteMs, long localMs)
    {
        if (written != "nothing") File.Write(written == "ages" ? [Log] : []);

        Restart(beforeOpening: () => new LocalStartFile(0, 1, []).Write(_fixture.Disk, _fixture.Path));

        Assert.Equal((true, remoteMs, localMs), (Log.BeginsRemotely, Arrivals.AgeMs(1), Arrivals.AgeMs(2)));
        Assert.Equal(written == "ages of no log" ? [2] : [1, 2], Arrivals.List(0).Select(static age => age.EndOffset));
    }

    [Fact]
    public void Remote_records_of_a_log_that_is_restored_before_the_first_restart_have_no_unknown_age()
    {
        Restart(beforeOpening: () =>
        {
            File.Write([]);
            new LocalStartFile(0, 1, []).Write(_fixture.Disk, _fixture.Path);
        });

        Assert.Equal((true, 0), (Log.BeginsRemotely, Arrivals.AgeMs(1)));
    }

    [Fact]
    public void A_log_of_one_record_keeps_its_age()
    {
        Log.TruncateTo(1, NowMs);
        File.Write([Log]);

        Restart();

        Assert.Equal([new(1, 1_010)], Arrivals.List(0));
    }

    [Fact]
    public void A_stored_age_beats_the_time_of_its_file_also_if_later_segments_have_none()
    {
        Arrivals.Restore([new(1, 70_000)], logEndOffset: 2);
        File.Write([Log]);

        Restart();

        Assert.Equal([new(1, 70_000), new(2, 10)], Arrivals.List(0));
    }

    [Fact]
    public void A_log_that_is_opened_long_after_the_start_has_aged_only_by_the_running_time()
    {
        File.Write([]);

        Restart(beforeOpening: () =>
        {
            _fixture.Settings = _fixture.Settings with { RetentionMs = 50 };
            File.Clock.Compare();
            _time.AdvanceMs(100);
        });

        Assert.Equal([new(1, 1_110), new(2, 110)], Arrivals.List(0));
    }

    [Fact]
    public void A_log_without_ages_takes_no_line()
    {
        Arrivals.Restore([], logEndOffset: 2);

        File.Write([Log]);

        Assert.Single(_fixture.ReadFile(Path), (byte)'\n');
    }

    public void Dispose() => _fixture.Dispose();

    private LogFixture Start(MemoryDisk disk)
    {
        // The running time of each process has another origin.
        long originMs = _time.Now.Milliseconds - 777;
        var started = new LogFixture(disk: disk, ages: new AgeClock(() => _time.Now.Milliseconds - originMs, () => NowMs));
        InventoryId.Establish(started.Directory);
        started.Directory.Ages.Read();
        return started;
    }

    private void Restart(Action? beforeOpening = null)
    {
        long end = Log.LogEndOffset;
        Log.Close(clean: true);
        _fixture.Dispose();
        _time.AdvanceMs(DownMs);
        _fixture = Start(_fixture.Memory);
        beforeOpening?.Invoke();
        _fixture.Open(recoveryPoint: end, nowMs: NowMs);
    }

    private void Append(long thenMs)
    {
        _fixture.AppendOk(new Batch { TimestampMs = NowMs }, NowMs);
        _time.AdvanceMs(thenMs);
    }
}
