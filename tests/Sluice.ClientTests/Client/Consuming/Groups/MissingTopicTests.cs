using System.Collections.Concurrent;
using Sluice.Configuration;
using Sluice.Consuming;
using Sluice.Consuming.Groups;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Consuming.Groups;

/// <summary>A member looks often for a topic that doesn't exist yet, and seldom once it has all its topics.</summary>
[Collection(nameof(Alone))]
public sealed class MissingTopicTests
{
    private readonly VirtualClock _clock = new();
    private readonly FakeBroker _broker = new(("t", 1));
    private readonly ConcurrentQueue<double> _looks = [];
    private readonly long _start;

    public MissingTopicTests() => _start = _clock.GetTimestamp();

    private double Seconds => _clock.GetElapsedTime(_start).TotalSeconds;

    [Theory]
    [InlineData(5000, new[] { 0.0, 1, 2, 7 })]
    [InlineData(500, new[] { 0, 0.5, 1, 1.5, 2, 2.5, 3, 3.5 })]
    public async Task A_member_looks_and_beats_at_least_once_a_second_until_its_topic_appears(int intervalMs, double[] beatsAt)
    {
        ConcurrentQueue<double> beats = [];
        TaskCompletionSource done = new();
        CreateTopicAt(seconds: 2);
        _broker.On<ConsumerGroupHeartbeatRequest>(ApiKey.ConsumerGroupHeartbeat, request =>
        {
            beats.Enqueue(Seconds);
            if (Seconds >= beatsAt[^1]) done.TrySetResult();
            return new ConsumerGroupHeartbeatResponse { MemberId = request.MemberId, MemberEpoch = 1, HeartbeatIntervalMs = intervalMs };
        });

        await RunAsync(GroupProtocol.Consumer, new(["later"]), done.Task);

        Assert.Equal(beatsAt, beats.Distinct());
        Assert.Equal([0, 1, 2], _looks.Distinct());
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("later|t", 10)]
    public async Task A_classic_member_joins_again_when_a_topic_has_appeared_and_not_before(string? pattern, double joinsAt)
    {
        ConcurrentQueue<double> joins = [];
        TaskCompletionSource done = new();
        CreateTopicAt(seconds: pattern is null ? 1 : 6);
        _ = new ClassicGroup(_broker)
        {
            OnSync = () =>
            {
                joins.Enqueue(Seconds);
                if (joins.Count == 2) done.TrySetResult();
            },
        };

        await RunAsync(GroupProtocol.Classic, pattern is null ? new(["later"]) : new([], pattern), done.Task);

        Assert.Equal([0, joinsAt], joins);
    }

    [Fact]
    public async Task Only_a_name_that_the_broker_does_not_know_is_missing_and_a_pattern_has_seen_all_topics()
    {
        CreateTopicAt(seconds: 1);
        var seen = new SeenTopics();
        await using var fixture = new GroupFixture(_broker);
        GroupTopics topics = fixture.CreateTopics(seen);
        List<bool> lacks = [];

        foreach (GroupSubscription next in (GroupSubscription[])[new(["t"]), new([]), new([], "t")])
        {
            await topics.FindAsync(new(["later"]), CancellationToken.None);
            lacks.Add(topics.LacksTopics);
            await topics.FindAsync(next, CancellationToken.None);
            lacks.Add(topics.LacksTopics);
        }

        Assert.Equal([true, false, true, false, true, false], lacks);
        Assert.Equal((false, true), (seen.WasAdded(new("t", 0)), seen.WasAdded(new("younger", 0))));
    }

    [Fact]
    public async Task A_topic_whose_partitions_the_broker_cannot_tell_is_not_taken_for_a_new_one()
    {
        _broker.On<MetadataRequest>(ApiKey.Metadata, static _ =>
            new MetadataResponse { Topics = [new() { Name = "t", ErrorCode = (short)ErrorCode.LeaderNotAvailable }] });
        var seen = new SeenTopics();
        await using var fixture = new GroupFixture(_broker);

        await fixture.CreateTopics(seen).FindAsync(new(["t"]), CancellationToken.None);

        Assert.False(seen.WasAdded(new("t", 0)));
    }

    private void CreateTopicAt(double seconds) => _broker.On<MetadataRequest>(ApiKey.Metadata, request =>
    {
        _looks.Enqueue(Seconds);
        if (Seconds >= seconds) _broker.Topics = [("t", 1), ("later", 1)];
        MetadataResponse response = _broker.Describe(request);
        if (Seconds < seconds && request.Topics is [{ Name: "later" }])
            response.Topics.Add(new() { Name = "later", ErrorCode = (short)ErrorCode.UnknownTopicOrPartition });
        return response;
    });

    private async Task RunAsync(GroupProtocol protocol, GroupSubscription subscription, Task done)
    {
        ThreadStates.Require();
        await using var fixture = new GroupFixture(_broker, Change, _clock);
        fixture.Join(subscription);
        await _clock.RunUntilEndAsync(done, mostSteps: 50);

        ConsumerSettings Change(ConsumerSettings settings) => settings with
        {
            GroupProtocol = protocol,
            HeartbeatInterval = TimeSpan.FromSeconds(3),
            RetryBackoffMax = TimeSpan.FromMilliseconds(500),
            MetadataMaxAge = TimeSpan.FromSeconds(5),
        };
    }
}
