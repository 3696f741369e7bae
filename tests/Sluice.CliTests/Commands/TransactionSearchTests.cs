using Sluice.Operations.Health;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>The search for hanging transactions, with a limit of 15 minutes. No coordinator knows the transaction in t-0.</summary>
public sealed class TransactionSearchTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly Error Outage = new(ErrorCode.LeaderNotAvailable, "", "It is down.");

    [Theory]
    [InlineData(16, true, 1), InlineData(15, true, 0), InlineData(15, false, 0)]
    public async Task A_transaction_hangs_only_if_it_has_been_idle_for_longer_than_the_limit(int minutes, bool hasCoordinators, int hanging)
    {
        HangingSearchResult found = (await SearchAsync(minutes, hasCoordinators, partitions: 1)).EnsureComplete();

        Assert.Equal(hanging, found.Hanging.Length);
        Assert.Equal(
            hanging == 1 ? "" : "Too recent to judge: 1 open transaction that no coordinator lists, at offset 7 of t-0. "
                + "Search again 15 minutes after the last record.",
            string.Concat(found.ListGaps(Limit)));
    }

    [Fact]
    public Task An_old_transaction_is_not_judged_without_the_coordinators() =>
        Assert.ThrowsAsync<KafkaException>(() => SearchAsync(minutes: 16, hasCoordinators: false, partitions: 1));

    [Theory]
    [InlineData(null, 0), InlineData(16, 1)]
    public async Task A_partition_that_cannot_be_read_is_named_and_hides_no_other(int? minutes, int hanging)
    {
        HangingSearchResult found = await SearchAsync(minutes, hasCoordinators: minutes is not null, partitions: 2);

        Assert.Equal((hanging, "Not searched: t-1. It is down."), (found.Hanging.Length, Assert.Single(found.ListGaps(Limit))));
        Assert.Throws<KafkaException>(found.EnsureComplete);
    }

    /// <summary>Without minutes, the producer has no transaction.</summary>
    private static Task<HangingSearchResult> SearchAsync(int? minutes, bool hasCoordinators, int partitions)
    {
        var producer = new ProducerDescription(1, 0, 0, Now.AddMinutes(-minutes ?? -60));
        if (minutes is not null) producer = producer with { TransactionStart = 7 };
        IAdminClient admin = Stub.Of<IAdminClient>((call, arguments) => call switch
        {
            nameof(IAdminClient.DescribeProducersAsync) => Stub.List(((IEnumerable<TopicPartition>)arguments[0]!).Select(Describe)),
            nameof(IAdminClient.ListTransactionsAsync) => hasCoordinators ? Stub.List<TransactionListing>() : throw Outage.ToException(),
            _ => Stub.List<AdminResult<string, TransactionDescription>>(),
        });
        return new TransactionSearch(admin, broker: null)
            .FindHangingAsync(Enumerable.Range(0, partitions).Select(static id => new TopicPartition("t", id)), Limit, Now);

        AdminResult<TopicPartition, IReadOnlyList<ProducerDescription>> Describe(TopicPartition partition) =>
            new(partition, [producer], partition.Partition == 0 ? null : Outage);
    }
}
