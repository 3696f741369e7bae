using Sluice.Mirroring;
using Sluice.Operations.Fetching;
using Sluice.Operations.Reporting;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>
/// Whether the mirror notices a deletion whose tombstone is gone. In a log, a letter is a value of that key, a capital letter is its
/// tombstone, <c>.</c> was removed by compaction, and <c>_</c> by retention.
/// </summary>
public sealed class DeletionTests
{
    private readonly PlayedMirror _mirror = new();
    private CancellationToken _stop;

    private int Comparisons => _mirror.Awaited.Count(static what => what == "the keys of t-0 on both sides");

    [Theory]
    [InlineData("a.c.", "offsets 1.")]
    [InlineData("a.c.d", "offsets 1.")]
    [InlineData("..c..d", "offsets 0, 1.")]
    [InlineData("a.c.b", null)]
    [InlineData("a.c.B", null)]
    [InlineData("abc.d", null)]
    [InlineData("_bc.d", null)]
    public async Task A_key_that_only_the_target_still_has_stops_its_topic_in_each_later_run(string later, string? named)
    {
        _mirror.Source.Log = Build("abc");
        Assert.Equal(ExitCode.Ok, await RunAsync());
        _mirror.Source.Log = Build(later);

        int expected = named is null ? ExitCode.Ok : ExitCode.PartlyDone;
        Assert.Equal((expected, expected), (await RunAsync(), await RunAsync()));

        if (named is not null) Assert.Contains(_mirror.Said, text => text.Contains($"at the {named}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_new_tombstone_on_the_source_lets_the_copy_go_on()
    {
        _mirror.Source.Log = Build("abc");
        await RunAsync();
        _mirror.Source.Log = Build("a.c.d");
        Assert.Equal(ExitCode.PartlyDone, await RunAsync());

        _mirror.Source.Log = Build("a.c.dB");

        Assert.Equal(ExitCode.Ok, await RunAsync());
    }

    [Theory]
    [InlineData("a.c.d", 1), InlineData("a.cdef.g", 1), InlineData("a.cdef", 0)]
    public async Task A_gap_among_copies_that_a_killed_mirror_has_not_noted_counts_too(string later, int comparisons)
    {
        _mirror.Source.Log = Build("abc");
        await RunAsync();
        List<byte[]> notes = [.. _mirror.Target.Notes.Batches];
        _mirror.Source.Log = Build(later);
        await RunAsync();

        _mirror.Target.Notes = new("");
        notes.ForEach(_mirror.Target.Notes.Append);
        _mirror.Awaited.Clear();

        Assert.Equal((comparisons == 0 ? ExitCode.Ok : ExitCode.PartlyDone, comparisons), (await RunAsync(), Comparisons));
    }

    /// <summary>Each offset takes a round of its own.</summary>
    [Theory]
    [InlineData("a.cd", 0), InlineData("a.c.d", 1), InlineData("a.c.d.e.f.g", 1)]
    public async Task The_keys_are_compared_once_for_all_gaps_of_a_backlog_and_not_for_those_of_the_first_copy(string later, int count)
    {
        _mirror.Source.MoreSettings["delete.retention.ms"] = new("1000000", default);
        _mirror.Source.Log = Build("a.c");
        await RunAsync();
        (_mirror.Source.Log, _mirror.Source.BatchesPerFetch) = (Build(later), 1);
        _mirror.Source.OnFetched = _ => _mirror.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal((ExitCode.Ok, count), (await RunAsync(), Comparisons));
    }

    [Theory]
    [InlineData(0, 0), InlineData(20, 1)]
    public async Task A_mirror_that_follows_compares_keys_only_if_it_was_behind_for_as_long_as_tombstones_stay(int stallSeconds, int count)
    {
        using var stop = new CancellationTokenSource();
        (_stop, _mirror.Source.Log) = (stop.Token, Build("abc"));
        _mirror.Source.MoreSettings["delete.retention.ms"] = new("20000", default);
        _mirror.Source.OnFetched = _ =>
        {
            _mirror.Time.Advance(TimeSpan.FromSeconds(1));
            if (_mirror.Time.Elapsed.TotalSeconds > 120) stop.Cancel();
            if (_mirror.Time.Elapsed.TotalSeconds < 45 || _mirror.Source.Log.End > 3) return;
            _mirror.Source.Log = Build("abc.d");
            _mirror.Time.Advance(TimeSpan.FromSeconds(stallSeconds));
        };

        await RunAsync(endsWhenCaughtUp: false);

        Assert.Equal(count, Comparisons);
    }

    [Fact]
    public async Task A_mirror_that_is_stopped_leaves_the_comparison_to_the_next_run()
    {
        using var stop = new CancellationTokenSource();
        _mirror.Source.Log = Build("abc");
        await RunAsync();
        (_stop, _mirror.Source.Log) = (stop.Token, Build("a.c.d"));
        _mirror.Target.OnProduced = _ =>
        {
            if (_mirror.Target.Log.End > 3) stop.Cancel();
        };

        await RunAsync();
        Assert.Equal(0, Comparisons);

        _stop = default;
        Assert.Equal((ExitCode.PartlyDone, 1), (await RunAsync(), Comparisons));
    }

    [Theory]
    [InlineData(true, 0), InlineData(false, 1)]
    public async Task A_stop_ends_a_comparison_at_the_next_record(bool isInTarget, int fetchesOfSource)
    {
        using var stop = new CancellationTokenSource();
        _stop = stop.Token;
        (isInTarget ? _mirror.Target : _mirror.Source).OnFetched = _ => stop.Cancel();

        Assert.IsType<OperationCanceledException>(await CheckAsync("abcd", "abcd", "0:0 =4:4"));
        Assert.Equal(fetchesOfSource, _mirror.Source.Fetches.Count);
    }

    /// <summary>The source gets two more records after each fetch.</summary>
    [Theory]
    [InlineData("aA", new long[0]), InlineData("ab", new long[] { 0 }), InlineData("az", new long[] { 0, 2, 4, 6 })]
    public async Task The_source_is_read_until_all_keys_are_found_or_for_two_passes(string target, long[] fetchOffsets)
    {
        _mirror.Source.OnFetched = _ => _mirror.Source.Log = Build("ab".PadRight((int)_mirror.Source.Log.End + 2, 'c'));

        await CheckAsync("abcc", target, "0:0 =2:2");

        Assert.Equal(fetchOffsets, _mirror.Source.Fetches.Select(static one => one.FetchOffset));
    }

    [Theory]
    [InlineData(10, false), InlineData(1000, true)]
    public void A_gap_needs_no_comparison_while_the_source_still_has_all_newer_tombstones(int awaySeconds, bool isUnchecked)
    {
        MirroredPartition log = _mirror.Log;
        (log.State, log.Topic.IsCompacted, log.Topic.TombstoneMs) = (new(PlayedMirror.Parse("0:0"), null, null), true, 1_000_000);
        log.MarkComplete(_mirror.Time.GetTimestamp() - (awaySeconds * _mirror.Time.TimestampFrequency));

        log.OnGap();

        Assert.Equal(isUnchecked, log.State.HasUncheckedGap);
    }

    /// <summary>In a map, + marks the sync behind records that somebody else has written to the target.</summary>
    [Theory]
    [InlineData("........", "abcdefgh", "0:0 =8:8", "8 keys that the source has deleted, at the offsets 0, 1, 2, 3, 4 and others.")]
    [InlineData(".....", "abcde", "0:0 =5:5", "5 keys that the source has deleted, at the offsets 0, 1, 2, 3, 4.")]
    [InlineData("..", "aA", "0:0 =2:2", null)]
    [InlineData("..", "_b", "0:0 =2:2", "1 key that the source has deleted, at the offsets 1.")]
    [InlineData("..", "xab", "0:1 =2:3", "2 keys that the source has deleted, at the offsets 1, 2.")]
    [InlineData("_..", "xxabc", "0:2 =3:5", "2 keys that the source has deleted, at the offsets 3, 4.")]
    [InlineData("__..", "xxabcd", "0:2 =4:6", "2 keys that the source has deleted, at the offsets 4, 5.")]
    [InlineData("__..", "abcde", "0:0 2:3 =4:5", "2 keys that the source has deleted, at the offsets 3, 4.")]
    [InlineData("...", "abxac", "0:0 =2:2 +2:4 =3:5", "2 keys that the source has deleted, at the offsets 1, 4.")]
    [InlineData("a.", "abz", "0:0 =2:2", "1 key that the source has deleted, at the offsets 1.")]
    public async Task Only_copies_of_records_that_retention_has_left_count(string source, string target, string map, string? text)
    {
        string? message = (await CheckAsync(source, target, map))?.Message;

        Assert.Equal(text, message?["The target still has ".Length..message.IndexOf(" Compaction", StringComparison.Ordinal)]);
        Assert.Equal(text is not null, _mirror.Log.State!.HasUncheckedGap);
        if (text is not null) Assert.Contains($"--from {text.Split("offsets ")[1][0]} ", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_key_is_lost_between_the_parts_of_a_comparison()
    {
        const string Keys = "abcdefghijklmnop";
        for (int gone = 0; gone < Keys.Length; gone++)
        {
            Exception? failure = await CheckAsync(Keys.Replace(Keys[gone], '.'), Keys, "0:0 =16:16", maxKeys: 2);

            Assert.Contains($"1 key that the source has deleted, at the offsets {gone}.", failure?.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(16, 1, 1), InlineData(15, 2, 2), InlineData(4, 4, 8)]
    public async Task The_target_is_read_about_as_often_as_its_keys_fill_the_memory(int maxKeys, int leastPasses, int mostPasses)
    {
        Assert.Null(await CheckAsync("abcdefghijklmnop", "abcdefghijklmnop", "0:0 =16:16", maxKeys));

        Assert.InRange(_mirror.Target.Fetches.Count(static one => one.FetchOffset == 0), leastPasses, mostPasses);
    }

    [Fact]
    public async Task A_value_that_compaction_has_replaced_during_the_comparison_is_no_deletion()
    {
        _mirror.Source.OnFetched = _ => _mirror.Source.Log = Build("a.b");

        Assert.Null(await CheckAsync("a.", "ab", "0:0 =2:2"));
        Assert.Equal([0, 2], _mirror.Source.Fetches.Select(static one => one.FetchOffset));
    }

    [Theory]
    [InlineData("a", "ab"), InlineData("ab", "a")]
    public async Task A_side_that_does_not_show_all_that_was_copied_is_compared_later(string source, string target) =>
        Assert.IsType<ClusterChangedException>(await CheckAsync(source, target, "0:0 =2:2"));

    private async Task<Exception?> CheckAsync(string source, string target, string map, int maxKeys = 100)
    {
        (_mirror.Source.Log, _mirror.Target.Log) = (Build(source), Build(target));
        _mirror.Log.State = new(PlayedMirror.Parse(map), null, null) { HasUncheckedGap = true };
        await Task.WhenAll(_mirror.Source.RefreshAsync(), _mirror.Target.RefreshAsync());
        var check = new DeletionCheck(_mirror.Context with { Stop = _stop }, _mirror.Log) { MaxKeys = maxKeys };
        return await Record.ExceptionAsync(check.RunAsync);
    }

    private static TextLog Build(string text)
    {
        var log = new TextLog(string.Concat(text.Where(static one => one == '_')));
        foreach (char one in text.TrimStart('_'))
        {
            using var batch = new RecordBatchBuilder(new RecordBatchSettings { LastOffsetDelta = 0 });
            if (one != '.') batch.AppendAt(0, 5, [(byte)char.ToLowerInvariant(one)], false, [], char.IsUpper(one));
            log.Append(batch.Build());
        }
        return log;
    }

    /// <summary>Each run is a new process, which knows only the notes.</summary>
    private Task<int> RunAsync(bool endsWhenCaughtUp = true)
    {
        MirrorOptions options = _mirror.Context.Options with
        {
            Interval = TimeSpan.FromSeconds(1),
            StallTimeout = TimeSpan.FromMinutes(1),
            EndsWhenCaughtUp = endsWhenCaughtUp,
        };
        return new Mirror(new(_mirror.Source, _mirror.Target, options, _mirror.CreateReport(), _stop)).RunAsync();
    }
}
