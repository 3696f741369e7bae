using Microsoft.Extensions.Time.Testing;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>The runtime of a listener that never starts, so that a test can call one of its parts. Only the test moves its clock.</summary>
public abstract class PartFixture : QueueHost
{
    protected ListenerOptions Options { get; set; } = new() { Topics = { "orders" }, GroupId = "g" };

    protected FakeTimeProvider Time { get; } = new(DateTimeOffset.UtcNow);

    protected HashSet<string> Reserved { get; } = [];

    private protected LogLines Log { get; } = new();

    private protected ListenerRuntime Runtime => field ??= new(
        "billing",
        Options,
        new(Kafka, new(), App.Services, Log.Factory, Time, static _ => { }) { ReserveTopic = topic => Reserved.Add(topic) },
        isBatch: false);

    /// <summary>Lets time pass until a part that pauses between its attempts has a result.</summary>
    protected async Task<T> AdvanceUntilAsync<T>(Task<T> result)
    {
        await Until.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromSeconds(1));
            return result.IsCompleted;
        });
        return await result;
    }

    protected async Task<string> ListTopicsAsync() =>
        string.Join(' ', (await Other.Admin.ListTopicsAsync(false, Token)).Order(StringComparer.Ordinal));
}
