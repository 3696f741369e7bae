using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>
/// The runtime of a listener that never starts, so that a test can call one of its parts. Only the test moves its clock. It has a client
/// only if the test has prepared a cluster.
/// </summary>
public abstract class PartFixture : QueueHost
{
    protected PartFixture() => Time = new NotingClock(Pauses);

    protected ListenerOptions Options { get; set; } = new() { Topics = { "orders" }, GroupId = "g" };

    protected FakeTimeProvider Time { get; }

    /// <summary>The seconds after which each timer of the clock was due when it was created.</summary>
    protected ConcurrentQueue<double> Pauses { get; } = [];

    protected SerdeRegistry Serdes { get; } = new();

    protected HashSet<string> Reserved { get; } = [];

    private protected LogLines Log { get; } = new();

    private protected ListenerRuntime Runtime => field ??= new(
        "billing",
        Options,
        new(Cluster is null ? null! : Kafka, Serdes, App.Services, Log.Factory, Time, static _ => { })
        {
            ReserveTopic = topic => Reserved.Add(topic),
            Producer = new() { LingerMs = 60_000, TransactionalId = "own" }, // which must not apply to the listener's producers
        },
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

    /// <summary>Returns the job that a worker would get for a record.</summary>
    private protected Job TakeJob<TValue>(ConsumeResult<string, TValue> record, RecordBytes bytes = default, Exception? poison = null)
    {
        Runtime.Dispatcher.Partitions[record.TopicPartition] = new(record.TopicPartition, Runtime.Routes[record.Topic]);
        Runtime.Dispatcher.Add<string, TValue>([record], [bytes], poison, default, default);
        return Runtime.Dispatcher.Take()!;
    }

    private sealed class NotingClock(ConcurrentQueue<double> pauses) : FakeTimeProvider(DateTimeOffset.UtcNow)
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            pauses.Enqueue(dueTime.TotalSeconds);
            return timer;
        }
    }
}
