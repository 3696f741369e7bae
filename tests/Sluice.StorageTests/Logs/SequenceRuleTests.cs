using Sluice.Protocol.Errors;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

/// <summary>Which batches follow what a producer has written, where its sequences begin again.</summary>
public sealed class SequenceRuleTests : IDisposable
{
    private readonly LogFixture _fixture = new(new LogSettings { VerifyTransactions = false });

    public void Dispose() => _fixture.Dispose();

    /// <summary>The transaction that has ended had the two sequences before the wrap, and the open one has 0.</summary>
    [Theory]
    [InlineData(int.MaxValue - 1, "UnknownProducerId")]
    [InlineData(int.MaxValue, "UnknownProducerId")]
    [InlineData(0, "duplicate")]
    [InlineData(1, "written")]
    [InlineData(2, "OutOfOrderSequenceNumber")]
    public void Sequences_that_wrap_are_not_taken_for_old_ones(int sequence, string expected)
    {
        _fixture.AppendOk(Of(int.MaxValue - 1, count: 2));
        _fixture.Append(AppendOrigin.Coordinator, Batch.Marker(9, 0, isCommit: true));
        _fixture.AppendOk(Of(sequence: 0));

        Assert.Equal(expected, Describe(_fixture.Append(Of(sequence))));
    }

    /// <summary>The log has the sequences 0 and 1 of epoch 1 at the offsets 0 and 1. The producer may have written elsewhere.</summary>
    [Theory]
    [InlineData(1, 1, 1, "duplicate")]
    [InlineData(1, 1, 7, "OutOfOrderSequenceNumber")]
    [InlineData(1, 2, 7, "OutOfOrderSequenceNumber")]
    [InlineData(2, 1, 1, "written")]
    [InlineData(2, 1, 7, "written")]
    [InlineData(2, 2, 7, "written")]
    [InlineData(2, 0, 2, "InvalidProducerEpoch")]
    public void Sequences_from_before_a_restore_do_not_count_but_epochs_do(long restoredEnd, short epoch, int sequence, string expected)
    {
        for (int i = 0; i < 2; i++) _fixture.AppendOk(new Batch { ProducerId = 9, Epoch = 1, Sequence = i, Count = 1 });
        BatchAppend next = new Batch { ProducerId = 9, Epoch = epoch, Sequence = sequence, Count = 1 }.Append();
        next.SequencesBeginAt = restoredEnd;

        Assert.Equal(expected, Describe(_fixture.Append(AppendOrigin.Client, next)[0]));
    }

    private static string Describe(BatchAppend result) =>
        result.Error != ErrorCode.None ? $"{result.Error}" : result.IsDuplicate ? "duplicate" : "written";

    private static Batch Of(int sequence, int count = 1) =>
        new() { ProducerId = 9, Epoch = 0, Sequence = sequence, Count = count, IsTransactional = true };
}
