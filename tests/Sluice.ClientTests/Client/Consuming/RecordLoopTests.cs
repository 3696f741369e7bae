using Sluice.Consuming;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Client.Consuming;

public sealed class RecordLoopTests
{
    private readonly LoopFixture _fixture = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_is_here_is_returned_even_without_time_to_wait()
    {
        _fixture.Fetch(0, "a");
        Assert.True(await _fixture.TryMoveAsync(Token));
        Assert.Equal("a", _fixture.Value);
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.Equal(1, _fixture.Partition.Processed);
    }

    [Fact]
    public async Task Records_that_were_handed_out_are_uncommitted_and_the_position_has_their_epoch()
    {
        _fixture.Fetch(0, "a", "b", "c", "d");

        Assert.Equal(3, await _fixture.Loop.ReadManyAsync(new ConsumeResult<string, string>[3], Token, Token));

        UncommittedRecords records = _fixture.Partition.Uncommitted;
        Assert.Equal((0, 3, 3), (records.First, records.End, _fixture.Partition.PositionEpoch));
    }

    [Fact]
    public async Task A_loop_that_goes_back_to_a_record_claims_no_epoch_for_the_one_before()
    {
        _fixture.Fetch(0, "a");
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal(3, _fixture.Partition.PositionEpoch);

        _fixture.Assignment.Rewind(_fixture.Partition);

        Assert.Equal((0, -1), (_fixture.Partition.FetchOffset, _fixture.Partition.LastEpoch));
    }

    [Fact]
    public async Task A_canceled_loop_ends_before_the_next_record_and_repeats_nothing()
    {
        _fixture.Fetch(0, "a", "b");
        using var end = new CancellationTokenSource();
        await _fixture.Loop.MoveNextAsync(end.Token);
        await end.CancelAsync();
        await Assert.ThrowsAsync<OperationCanceledException>(async () => await _fixture.Loop.MoveNextAsync(end.Token));
        _fixture.Loop.End();
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal("b", _fixture.Value);
    }

    [Fact]
    public async Task A_record_that_fails_in_the_loop_after_a_canceled_one_comes_again()
    {
        _fixture.Fetch(0, "a", "b", "c");
        await _fixture.Loop.MoveNextAsync(Token);
        await Assert.ThrowsAsync<OperationCanceledException>(async () => await _fixture.Loop.MoveNextAsync(new CancellationToken(true)));
        _fixture.Loop.End();
        await _fixture.Loop.MoveNextAsync(Token);
        _fixture.Loop.End();
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.Equal((1, 1), (_fixture.Partition.FetchOffset, _fixture.Partition.Processed));
    }

    [Fact]
    public async Task The_record_at_which_a_loop_ends_comes_again_unless_it_was_stored()
    {
        _fixture.Fetch(0, "a", "b", "c");
        await _fixture.Loop.MoveNextAsync(Token);
        await _fixture.Loop.MoveNextAsync(Token);
        _fixture.Loop.End();
        Assert.False(await _fixture.TryMoveAsync(Token)); // it is fetched again
        Assert.Equal(1, _fixture.Partition.FetchOffset);
        _fixture.Fetch(0, "a", "b", "c");
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal("b", _fixture.Value);
        _fixture.Assignment.OnProcessed(_fixture.Partition.Id, 2);
        _fixture.Loop.End();
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal("c", _fixture.Value);
    }

    [Fact]
    public async Task A_rebalance_does_not_wait_for_all_records_that_are_decoded()
    {
        _fixture.Fetch(0, "a", "b", "c");
        await _fixture.Loop.MoveNextAsync(Token);
        bool isDone = false;
        Task work = _fixture.Work.RunAsync(
            _ =>
            {
                isDone = true;
                return Task.CompletedTask;
            },
            Token);
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.True(isDone);
        Assert.Equal("b", _fixture.Value);
        await work;
    }

    [Fact]
    public async Task A_time_limit_does_not_cancel_a_callback()
    {
        bool? wasCanceled = null;
        Task work = _fixture.Work.RunAsync(
            token =>
            {
                wasCanceled = token.IsCancellationRequested;
                return Task.CompletedTask;
            },
            Token);
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.False(wasCanceled);
        await work;
    }

    [Fact]
    public async Task The_application_is_busy_while_its_callback_runs()
    {
        TimeSpan lastStep = TimeSpan.Zero;
        Task work = _fixture.Work.RunAsync(
            _ =>
            {
                lastStep = _fixture.Work.Activity.FindLast(TimeSpan.FromSeconds(7));
                return Task.CompletedTask;
            },
            Token);
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.Equal(TimeSpan.FromSeconds(7), lastStep);
        await work;
    }

    [Fact]
    public async Task Records_in_front_of_damaged_ones_are_returned_and_the_rest_is_not_skipped()
    {
        byte[] batch = LoopFixture.Build(0, "a", "b", "c");
        batch[^1] = 0x7F; // the last record has −64 headers
        _fixture.Fetch(0, batch);
        await _fixture.Loop.MoveNextAsync(Token);
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal("b", _fixture.Value);
        ConsumeException damage = await Assert.ThrowsAsync<ConsumeException>(async () => await _fixture.Loop.MoveNextAsync(Token));
        Assert.Contains("offsets 0 to 2", damage.Message, StringComparison.Ordinal);
        Assert.Equal((2, 2), (_fixture.Partition.FetchOffset, _fixture.Partition.Processed));
        _fixture.Fetch(0, "a", "b", "c");
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.Equal("c", _fixture.Value);
    }

    [Fact]
    public async Task The_position_is_behind_a_record_that_cannot_be_deserialized()
    {
        _fixture.Fetch(0, "a", LoopFixture.Poison);
        await _fixture.Loop.MoveNextAsync(Token);
        DeserializationException poison = await Assert.ThrowsAsync<DeserializationException>(
            async () => await _fixture.Loop.MoveNextAsync(Token));
        _fixture.Loop.End();
        Assert.Equal(1, poison.Position!.Value.Offset.Value);
        Assert.Equal((2, 1), (_fixture.Partition.Position, _fixture.Partition.Processed));
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.Equal(2, _fixture.Partition.Processed);
    }

    [Fact]
    public async Task The_loop_gets_what_a_deserializer_needs()
    {
        _fixture.Fetch(0, "a", LoopFixture.Demanding, "b");
        foreach (string value in (string[])["a", LoopFixture.Demanding, "b"])
        {
            await _fixture.Loop.MoveNextAsync(Token);
            Assert.Equal(value, _fixture.Value);
        }
    }

    [Fact]
    public async Task A_paused_partition_goes_on_at_the_next_record()
    {
        _fixture.Fetch(0, "a", "b");
        await _fixture.Loop.MoveNextAsync(Token);
        _fixture.Assignment.Change(all => all[_fixture.Partition.Id].IsPaused = true);
        Assert.False(await _fixture.TryMoveAsync(Token));
        Assert.Equal((1, true), (_fixture.Partition.FetchOffset, _fixture.Partition.IsPaused));
    }

    [Fact]
    public async Task Behind_the_marker_of_a_transaction_the_position_has_the_epoch_of_the_marker()
    {
        _fixture.Fetch(0, "a");
        using var marker = new RecordBatchBuilder(
            new RecordBatchSettings { BaseOffset = 1, PartitionLeaderEpoch = 4, IsTransactional = true, IsControl = true });
        marker.AppendControl(0, ControlRecordType.Commit, new byte[ControlRecord.MarkerValueSize]);
        _fixture.Fetch(0, marker.Build());
        await _fixture.Loop.MoveNextAsync(Token);
        Assert.False(await _fixture.TryMoveAsync(Token));
        TopicPartitionOffset position = _fixture.Assignment.FindProcessed().Single(static one => one.Partition == 0);
        Assert.Equal((2, 4), (position.Offset.Value, position.LeaderEpoch));
    }

    [Fact]
    public async Task Closing_the_consumer_ends_a_loop_that_waits()
    {
        Task<bool> waiting = _fixture.Loop.MoveNextAsync(Token).AsTask();
        await _fixture.Work.Close().WaitAsync(Token);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await _fixture.Loop.MoveNextAsync(Token));
    }

    [Fact]
    public async Task Whoever_closes_the_consumer_does_the_rest_of_the_work_even_if_a_callback_fails()
    {
        _fixture.Fetch(0, "a", "b");
        await _fixture.Loop.MoveNextAsync(Token); // the application is busy with this record, and may itself close the consumer
        await _fixture.Work.Close().WaitAsync(Token);
        Task failing = _fixture.Work.RunAsync(static _ => throw new FormatException("callback"), Token);
        Task next = _fixture.Work.RunAsync(static _ => Task.CompletedTask, Token);
        await Assert.ThrowsAsync<FormatException>(() => _fixture.Work.DoUntilAsync(Task.WhenAll(failing, next), Token));
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await _fixture.Loop.MoveNextAsync(Token));
    }
}
