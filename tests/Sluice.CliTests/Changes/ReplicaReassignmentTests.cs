using Sluice.Metadata.Balancing;
using Sluice.Operations.Changes;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>The plan was to move t-0 from broker 1 to broker 2.</summary>
public sealed class ReplicaReassignmentTests
{
    private static readonly TopicPartition Partition = new("t", 0);

    [Theory]
    [InlineData(2, true, "t-0 has changed since the plan was made."), InlineData(3, true, "t-0 has changed since the plan was made.")]
    [InlineData(1, false, "Moves wait for broker 2, which is down.")]
    public void A_move_is_refused_if_the_replicas_have_changed_or_its_broker_is_down(int present, bool isUp, string reason)
    {
        var context = new ChangeContext(null!, Assert.Fail, CancellationToken.None);

        var refusal = Assert.Throws<CommandFailedException>(() => ReplicaReassignment.Plan(context, Look(present, isUp)));

        Assert.StartsWith(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_that_can_begin_is_sent_with_its_new_brokers()
    {
        using var stop = new CancellationTokenSource();
        object?[] sent = [];
        IAdminClient admin = Stub.Of<IAdminClient>((_, arguments) =>
        {
            sent = arguments;
            return Stub.List(new AdminResult<TopicPartition>(Partition));
        });

        await ReplicaReassignment.Plan(new(admin, Assert.Fail, stop.Token), Look(present: 1, isUp: true)).ApplyAsync();

        Assert.Equal([2], Assert.Single((Dictionary<TopicPartition, IReadOnlyList<int>?>)sent[0]!).Value!);
        Assert.Equal(stop.Token, sent[^1]);
    }

    private static MoveProgress Look(int present, bool isUp) => new(
        [new(new(new(Partition, [1], Bytes: 0), [2]))], _ => new([present], IsReassigning: false),
        _ => isUp ? BrokerAvailability.Available : BrokerAvailability.Down, toleratedMismatches: 1);
}
