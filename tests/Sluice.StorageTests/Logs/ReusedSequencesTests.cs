using Sluice.Protocol.Errors;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

/// <summary>With the old protocol, a producer has written the sequences 0–1 and 2–3, and has aborted them without a new epoch.</summary>
public sealed class ReusedSequencesTests : IDisposable
{
    private readonly LogFixture _fixture = new(new LogSettings { VerifyTransactions = false });

    public ReusedSequencesTests()
    {
        _fixture.AppendOk(Of(sequence: 0, count: 2));
        _fixture.AppendOk(Of(sequence: 2, count: 2));
        _fixture.Append(AppendOrigin.Coordinator, Batch.Marker(9, 0, isCommit: false));
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(false, 0, 2, ErrorCode.UnknownProducerId)]
    [InlineData(false, 2, 2, ErrorCode.UnknownProducerId)]
    [InlineData(false, 2, 5, ErrorCode.UnknownProducerId)]
    [InlineData(false, 3, 1, ErrorCode.UnknownProducerId)]
    [InlineData(false, 5, 1, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(true, 2, 2, ErrorCode.UnknownProducerId)]
    [InlineData(true, 4, 2, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(true, 4, 1, ErrorCode.None)] // the duplicate of a batch of the open transaction
    public void Sequences_of_an_ended_transaction_are_neither_acknowledged_nor_written(
        bool isNextOpen, int sequence, int count, ErrorCode error)
    {
        if (isNextOpen) _fixture.AppendOk(Of(sequence: 4, count: 1));
        long end = _fixture.Log.LogEndOffset;

        // First as it is, then from the snapshot of a clean stop, and then after a crash.
        foreach (Func<PartitionLog> open in (Func<PartitionLog>[])[() => _fixture.Log, _fixture.Reopen, () => _fixture.Recover()])
        {
            open();
            Assert.Equal((error, end), (_fixture.Append(Of(sequence, count)).Error, _fixture.Log.LogEndOffset));
        }
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(1, 0)]
    public void The_next_sequence_or_the_next_epoch_is_written(short epoch, int sequence)
    {
        _fixture.AppendOk(Of(sequence, count: 2, epoch));

        Assert.Equal(7, _fixture.Log.LogEndOffset);
    }

    /// <summary>Its success would make librdkafka take the batch before it for written.</summary>
    [Fact]
    public void A_batch_behind_an_unconfirmed_one_opens_no_transaction()
    {
        BatchAppend second = Of(sequence: 4, count: 1).Append() with { NeedsKnownProducer = true };

        Assert.Equal(ErrorCode.NotEnoughReplicas, _fixture.Append(AppendOrigin.Client, second)[0].Error);
    }

    private static Batch Of(int sequence, int count, short epoch = 0) =>
        new() { ProducerId = 9, Epoch = epoch, Sequence = sequence, Count = count, IsTransactional = true };
}
