using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Streams.State;
using Sluice.StreamsTests.State;
using Sluice.Tests.Client.Consuming.Groups;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>What the reader of changelogs and tables hands to its copies. <see cref="PlayedLeader"/> explains the notation.</summary>
public sealed class ReaderTests
{
    private readonly ShiftedClock _clock = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("abc", "", "abc|")]
    [InlineData("", "a.c", "|ac")]
    [InlineData("aBc", "deF", "ac|de")]
    public async Task A_restore_ends_when_each_copy_has_all_committed_records(string first, string second, string expected)
    {
        await using var leader = new PlayedLeader(first, second);
        TextCopy[] copies = [new(0), new(1)];

        Assert.Null(await new ChangelogReader(leader.Client, copies, _clock, NullLogger.Instance).RunAsync(Token));

        Assert.Equal(expected, string.Join('|', copies.Select(copy => copy.Text)));
    }

    [Theory]
    [InlineData("abc", null)]
    [InlineData("ab", "The log was truncated from offset 3 to 2.")]
    public async Task A_copy_that_has_more_than_its_log_is_discarded(string log, string? reason)
    {
        await using var leader = new PlayedLeader(log);
        var copy = new TextCopy(0) { Position = new(FakeBroker.IdOf(0), 3, 0, 0) };

        StaleCopy? stale = await new ChangelogReader(leader.Client, [copy], _clock, NullLogger.Instance).RunAsync(Token);

        Assert.Equal(reason, stale?.Reason);
    }

    [Fact]
    public async Task A_first_load_that_was_interrupted_for_longer_than_tombstones_stay_is_discarded_at_a_gap()
    {
        await using var leader = new PlayedLeader("a.c") { RefusedFrom = 1 };
        var log = Stub.Of<ILogger>((_, _) =>
        {
            (_clock.Shift, leader.RefusedFrom) = (TimeSpan.FromDays(2), long.MaxValue);
            return true;
        });
        var reader = new ChangelogReader(leader.Client, [new TextCopy(0)], _clock, log)
        {
            Follows = true,
            OnCaughtUp = () => Assert.Fail("The gap may have been the tombstone of a."),
        };

        Assert.Matches("missed deletions", (await reader.RunAsync(Token))?.Reason);
    }

    private sealed class TextCopy(int partition) : IPartitionCopy
    {
        public TopicPartition Partition => new("in", partition);

        public ChangelogPosition Position { get; set; }

        public bool IsTransactional => false;

        public string Text { get; private set; } = "";

        public ValueTask ApplyAsync(
            ReadOnlyMemory<ConsumeResult<byte[], byte[]>> records, ChangelogPosition next, CancellationToken cancellationToken)
        {
            Text += string.Concat(records.ToArray().Select(record => (char)record.Value![0]));
            Position = next;
            return ValueTask.CompletedTask;
        }
    }
}
