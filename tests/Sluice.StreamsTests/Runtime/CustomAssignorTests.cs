using System.Collections.Concurrent;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>What the client guarantees whatever an assignor does.</summary>
public sealed class CustomAssignorTests : ShopFixture
{
    private readonly ConcurrentQueue<string> _events = [];

    [Fact]
    public async Task A_partition_reaches_its_next_owner_only_after_it_was_revoked()
    {
        await using var one = Join("one", rebalanceTimeoutMs: 300_000);
        await UntilAsync(() => _events.Contains("one gets"));
        await using var two = Join("two", rebalanceTimeoutMs: 300_000);
        await UntilAsync(() => _events.Contains("two gets"));

        Assert.Equal(["one gets", "one revokes", "two gets"], _events);
        Assert.True(two.Group.GenerationOrEpoch >= 3);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_static_member_that_has_missed_a_generation_loses_its_partitions_without_a_commit()
    {
        await using var one = Join("one", rebalanceTimeoutMs: 2000);
        await UntilAsync(() => _events.Contains("one gets"));
        FaultGate join = Cluster.Faults.On(ApiKey.JoinGroup).FromClient("one").Hold();
        await using var two = Join("two", rebalanceTimeoutMs: 2000);
        await UntilAsync(() => _events.Contains("two gets"));
        join.Release();
        await UntilAsync(() => _events.Count > 2);

        Assert.Equal(["one gets", "two gets", "one loses"], _events.Take(3));
    }

    private IConsumer<string, string> Join(string name, int rebalanceTimeoutMs)
    {
        var config = new ConsumerConfig
        {
            GroupId = "group",
            GroupInstanceId = name,
            HeartbeatIntervalMs = 100,
            MaxPollIntervalMs = rebalanceTimeoutMs,
        };
        var consumer = Cluster.CreateClient(client => client.ClientId = name).CreateConsumer<string, string>(
            config,
            new() { Assignor = new LastTakesAll(), OnAssigned = Note("gets"), OnRevoked = Note("revokes"), OnLost = Note("loses") });
        consumer.Subscribe("out");
        _ = consumer.ConsumeOneAsync(Patience, Token).AsTask();
        return consumer;

        RebalanceCallback<string, string> Note(string what) => (_, _, _) =>
        {
            _events.Enqueue($"{name} {what}");
            return ValueTask.CompletedTask;
        };
    }

    private sealed class LastTakesAll : IPartitionAssignor
    {
        public string Name => "last";

        public ReadOnlyMemory<byte> GetUserData() => default;

        public IReadOnlyDictionary<string, AssignorResult> Assign(
            IReadOnlyList<AssignorMember> members, IReadOnlyDictionary<string, int> partitionCounts) =>
            new Dictionary<string, AssignorResult> { [members[^1].MemberId] = new([new("out", 0)]) };

        public void OnAssignment(AssignorResult assignment)
        {
        }
    }
}
