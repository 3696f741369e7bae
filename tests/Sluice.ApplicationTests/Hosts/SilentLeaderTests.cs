using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>A listener that has read everything, and then loses the leader of its partition but not its group.</summary>
public sealed class SilentLeaderTests : TestHost
{
    private const string Check = "sluice-listener:orders";

    [Theory]
    [InlineData(ApiKey.Fetch, "gets no records")]
    [InlineData(ApiKey.ListOffsets, "is offline")]
    public async Task It_is_degraded_until_the_leader_answers_again(ApiKey refused, string reason)
    {
        TestCluster cluster = await UseClusterAsync();
        Set("Kafka:Consumer:SessionTimeoutMs=1800000");
        Builder.AddSluice();
        App.MapTopic("orders", See);
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Get<IListenerRegistry>()["orders"].Status.Lag == 0);

        cluster.Faults.On(refused).Times(int.MaxValue).FailWith(ErrorCode.NotLeaderOrFollower);
        int before = cluster.Faults.Count(ApiKey.Fetch);
        await Until.TrueAsync(() => cluster.Faults.Count(ApiKey.Fetch) > before);
        await Kafka.ProduceAsync("orders", "a", Token);

        await AdvanceUntilAsync(cluster, reason, HealthStatus.Degraded);
        cluster.Faults.Clear();
        await AdvanceUntilAsync(cluster, "is a member", HealthStatus.Healthy);
        Assert.Equal(["a"], await SeenAsync(1));
    }

    private Task AdvanceUntilAsync(TestCluster cluster, string reason, HealthStatus status) => Until.TrueAsync(async () =>
    {
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token);
        HealthReport report = await Get<HealthCheckService>().CheckHealthAsync(static check => check.Name == Check, Token);
        return report.Status == status && report.Entries[Check].Description!.Contains(reason, StringComparison.Ordinal);
    });
}
