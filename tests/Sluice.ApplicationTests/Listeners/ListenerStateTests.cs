using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;
using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>A listener before it has joined its group, and after its stop.</summary>
public sealed class ListenerStateTests : ListenerFixture
{
    [Fact]
    public async Task The_health_names_a_missing_permission_and_a_group_that_is_not_joined_in_time()
    {
        const string NotJoined = "The listener has not joined g.", Denial = "The listener lacks a permission. Its log says which.";
        var time = new FakeTimeProvider();
        var refusal = new KafkaException(new Error(ErrorCode.GroupAuthorizationFailed, "", "No."));
        FaultGate search = Cluster.Faults.On(ApiKey.FindCoordinator).Hold();
        Time = time;
        Listener listener = Listen();

        listener.Runtime.OnTrouble("join", refusal);
        Assert.Equal((HealthStatus.Degraded, $"{NotJoined} {Denial}"), listener.CheckHealth());
        time.Advance(TimeSpan.FromSeconds(301));
        Assert.Equal((HealthStatus.Unhealthy, NotJoined), listener.CheckHealth());

        search.Release();
        listener.Runtime.OnTrouble("read", refusal);
        await Until.TrueAsync(() => listener.CheckHealth().Status != HealthStatus.Unhealthy);
        Assert.Equal((HealthStatus.Degraded, Denial), listener.CheckHealth());
    }

    [Fact]
    public async Task A_listener_that_has_stopped_writes_no_more_replies()
    {
        Options.SendsReplies = true;
        await Client.Admin.EnsureTopicAsync("t.replies", 1);
        Listener listener = Listen();

        await listener.StopAsync(CancellationToken.None);

        Assert.False(await listener.Runtime.Replies!.Writer.TryStoreAsync([new("t.replies", "t", Partition: null, [], Value: [1])]));
    }
}
