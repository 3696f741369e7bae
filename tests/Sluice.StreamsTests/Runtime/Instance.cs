using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Streams;

namespace Sluice.StreamsTests.Runtime;

/// <summary>A host with the application <c>shop</c>.</summary>
public sealed record Instance(IHost Host, IStreamsApplication App)
{
    public StreamsStatus Status => App.Status;

    public IStateStore<string, long> Counts => App.Store<string, long>("counts");

    public Task IdleAsync() => App.WaitUntilIdleAsync(ShopFixture.Patience);

    public Task StopAsync() => Host.StopAsync();

    public async Task<long> CountAsync(string key) => await Counts.GetAsync(key);

    public async Task<HealthReportEntry> CheckHealthAsync()
    {
        var checks = Host.Services.GetRequiredService<HealthCheckService>();
        return (await checks.CheckHealthAsync(check => check.Name == "sluice-streams:shop")).Entries.Values.Single();
    }
}
