using Sluice.Base;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Storage.Moves;
using Sluice.Tests.Storage.Crashes;
using Xunit;

namespace Sluice.Tests.Storage.Moves;

public sealed class FutureLogTests
{
    private readonly MemoryDisk _disk = MovingLog.Formatted();

    [Fact]
    public void A_moved_log_is_the_same_in_its_new_directory()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);

        Assert.True(moving.Move(moving.BeginMove()));

        Assert.Equal(MovingLog.Target, moving.Log.Directory.Path);
        Assert.Equal([MovingLog.Target], MovingLog.PlacesOn(_disk));
        moving.Check();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_with_a_damaged_transaction_index_stays_where_it_is_and_needs_a_repair(bool isDeleted)
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        string name = _disk.List(moving.Log.Path).First(static file => Path.GetExtension(file.Name) == ".txnindex").Name;
        if (isDeleted) _disk.DeleteFile($"{moving.Log.Path}/{name}");
        else _disk.FlipBit($"{moving.Log.Path}/{name}", 9, 0);

        Assert.False(moving.Move(moving.BeginMove()));

        Assert.True(moving.Log.NeedsRepair);
    }

    [Fact]
    public void A_move_whose_copy_somebody_deletes_fails_and_leaves_the_target_directory_online()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        FutureLog copy = moving.BeginMove();
        _disk.DeleteDirectory(copy.Path);

        Assert.False(moving.Move(copy));

        Assert.False(copy.Target.IsOffline);
        Assert.True(moving.Move(moving.BeginMove()));
        moving.Check();
    }

    [Fact]
    public void A_log_can_be_moved_back()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        var first = moving.Log.Directory;
        moving.Move(moving.BeginMove());
        moving.Append(5);

        Assert.True(moving.Move(moving.Log.BeginMove(first)));

        Assert.Equal([MovingLog.Source], MovingLog.PlacesOn(_disk));
        moving.Check();
    }

    [Fact]
    public void A_copy_that_goes_on_while_a_truncation_begins_has_the_new_records()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        FutureLog copy = moving.BeginMove();
        int steps = 0;

        bool isMoved = moving.Move(copy, () =>
        {
            if (++steps != 8) return;
            _disk.Interleave = () =>
            {
                _disk.Interleave = null;
                copy.Advance(new byte[200]);
            };
            moving.History.TruncateTo(5);
            moving.Log.TruncateTo(5, CrashDirectory.NowMs);
            moving.Append(20);
        });

        Assert.True(isMoved);
        moving.Check();
    }

    [Fact]
    public void A_flush_that_misses_its_folder_during_moves_does_not_take_the_directory_offline()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        LogDirectory first = moving.Log.Directory;
        FlushWork flush = moving.Log.BeginFlush(moving.Log.LogEndOffset)!;
        moving.Move(moving.BeginMove());
        flush.Run();
        Assert.Equal(DiskFailure.NotFound, flush.Failure?.Failure);
        moving.Move(moving.Log.BeginMove(first));
        moving.Log.CompleteFlush(flush);
        Assert.False(first.IsOffline);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_log_can_change_while_it_is_moved(ulong seed)
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        var random = new Prng(seed);
        moving.Append(20);

        bool isMoved = moving.Move(moving.BeginMove(), () => Change(moving, random));

        Assert.True(isMoved);
        moving.Check();
    }

    /// <summary>A truncated log may have other records at the same offsets.</summary>
    [Fact]
    public void Records_that_a_truncation_has_removed_are_not_in_the_copy()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        int steps = 0;

        bool isMoved = moving.Move(moving.BeginMove(), () =>
        {
            if (++steps != 8) return;
            moving.History.TruncateTo(5);
            moving.Log.TruncateTo(5, CrashDirectory.NowMs);
            moving.Append(3);
        });

        Assert.True(isMoved);
        moving.Check();
    }

    [Fact]
    public void A_copy_that_does_not_fit_is_given_up()
    {
        using var moving = new MovingLog(_disk, new LogHistory());
        moving.Append(20);
        FutureLog copy = moving.BeginMove();
        _disk.CapacityBytes = _disk.UsedBytes + 1000;

        Assert.False(moving.Move(copy));

        Assert.Contains("there is no room for another", copy.Problem, StringComparison.Ordinal);
        Assert.False(copy.Target.IsOffline);
        _disk.CapacityBytes = long.MaxValue;
        moving.Check();
    }

    private static void Change(MovingLog moving, Prng random)
    {
        switch (random.NextInt(12))
        {
            case 0:
                moving.Append(1 + random.NextInt(3));
                break;
            case 1:
                moving.Flush();
                break;
            case 2:
                moving.DeleteBefore(Math.Min(moving.Log.LogEndOffset, moving.Log.LogStartOffset + random.NextInt(8)));
                break;
        }
    }
}
