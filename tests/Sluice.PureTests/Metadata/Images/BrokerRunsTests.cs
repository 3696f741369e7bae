using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Metadata.Images;

public sealed class BrokerRunsTests
{
    [Fact]
    public void A_snapshot_keeps_the_runs_that_were_replaced()
    {
        BrokerRuns runs = Replay(Snapshot(Run(1, 10), Run(2, 20), Run(1, 30))).BrokerRuns;

        Assert.Equal((true, 30, 20), (runs.Contains(IdOf(10)), runs.Newest.Epoch, runs.FindEpochAfter(10)));
        Assert.False(runs.MayHaveForgotten(brokerId: 1, epoch: 25));
    }

    [Fact]
    public void A_run_that_an_earlier_release_has_left_out_of_its_snapshot_may_have_been_forgotten()
    {
        BrokerRuns runs = Replay(Snapshot(Run(2, 5), Run(1, 10), Run(1, 30)).Where(static record => record is not NoOpRecord)).BrokerRuns;

        Assert.Equal((false, true, false), (runs.Contains(IdOf(10)), runs.MayHaveForgotten(1, 10), runs.MayHaveForgotten(1, 30)));
    }

    [Fact]
    public void Only_the_oldest_runs_are_forgotten()
    {
        BrokerRuns runs = Replay(Enumerable.Range(1, BrokerRuns.MaxCount + 1).Select(static epoch => Run(1, epoch))).BrokerRuns;

        Assert.Equal((false, true), (runs.Contains(IdOf(1)), runs.Contains(IdOf(2))));
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void A_run_of_an_unknown_broker_may_have_been_forgotten_only_if_it_is_older_than_all(long epoch, bool mayBeForgotten) =>
        Assert.Equal(mayBeForgotten, Replay([Run(1, 10)]).BrokerRuns.MayHaveForgotten(brokerId: 2, epoch));

    [Fact]
    public void Earlier_runs_and_deleted_tiered_topics_each_count_as_a_change()
    {
        NoOpRecord[] records = [new(), new() { EarlierRuns = [new() { BrokerId = 1 }] }, new() { DeletedTieredTopics = [IdOf(1)] }];

        Assert.Equal([true, false, false], records.Select(static record =>
        {
            var delta = new MetadataDelta(MetadataImage.Empty);
            delta.Replay(record);
            return delta.IsEmpty;
        }));
    }

    private static Uuid IdOf(int epoch) => new(1, (ulong)epoch);

    private static RegisterBrokerRecord Run(int brokerId, int epoch) =>
        new() { BrokerId = brokerId, BrokerEpoch = epoch, IncarnationId = IdOf(epoch) };

    private static IEnumerable<IMessage> Snapshot(params IMessage[] records) =>
        ImageWriter.Write(Replay(records)).Select(static record => record.Message);

    private static MetadataImage Replay(IEnumerable<IMessage> records)
    {
        var delta = new MetadataDelta(MetadataImage.Empty);
        foreach (IMessage record in records) delta.Replay(record);
        return delta.Build(Provenance.None);
    }
}
