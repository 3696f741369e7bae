using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Sluice;

namespace CouponRace;

/// <summary>Writes claims to the log, and answers them when the judge has read them there.</summary>
internal sealed class Race(IProducer<string, string> producer, IConsumer<string, string> consumer, string topic, Judge judge)
    : BackgroundService
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource<int?>> _waiting = new(); // by the id of the claim
    private readonly Lock _lock = new(); // for the judge

    /// <summary>Returns the number of the user's coupon, or null if none was left. After a failure, simply claim again.</summary>
    public async Task<int?> ClaimAsync(string user, CancellationToken cancellationToken)
    {
        string id = Guid.NewGuid().ToString("N");
        var decision = new TaskCompletionSource<int?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting[id] = decision;
        try
        {
            // The judge reads only partition 0, even if somebody has created the topic with more.
            var claim = new ProducerRecord<string, string>(topic, user, id) { Partition = 0 };
            // A record in the buffer can't be withdrawn. The request ends all the same if its user has gone.
            await producer.ProduceAsync(claim, cancellationToken).AsTask().WaitAsync(cancellationToken);
            return await decision.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            _waiting.TryRemove(id, out _);
        }
    }

    /// <summary>Returns the standing five times a second.</summary>
    public async IAsyncEnumerable<Standing> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            yield return GetStanding();
            await Task.Delay(TimeSpan.FromMilliseconds(200), cancellationToken);
        }
    }

    /// <summary>Reads the log from its beginning, so that a new process knows everything that earlier ones decided.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        await foreach (ConsumeResult<string, string> claim in consumer.ConsumeAsync(stoppingToken))
        {
            int? coupon = Decide(claim.Offset, claim.Key ?? "");
            // Nobody here waits for the claims of the past, or for those that another server has sent.
            if (_waiting.TryGetValue(claim.Value ?? "", out TaskCompletionSource<int?>? decision)) decision.TrySetResult(coupon);
        }
    }

    private int? Decide(long offset, string user)
    {
        lock (_lock) return judge.Decide(offset, user);
    }

    private Standing GetStanding()
    {
        lock (_lock) return judge.GetStanding();
    }
}
