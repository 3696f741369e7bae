using System.Collections.Concurrent;
using Samples;
using Xunit;

namespace Sluice.SampleTests;

/// <summary>The requests for one sample, and the judgement of what it has made of them.</summary>
internal abstract class Workload(int perSecond, int connections)
{
    /// <summary>The numbers of the requests whose client was told that they succeeded.</summary>
    public ConcurrentQueue<long> Accepted { get; } = new();

    public static Workload Of(string sample) => sample switch
    {
        "CouponRace" => new CouponWorkload(),
        "Ranking" => new RankingWorkload(),
        _ => new EventWorkload(),
    };

    public virtual Task PrepareAsync(Uri server) => Task.CompletedTask;

    /// <summary>Sends the requests from a number on. If two instances get the same numbers, they compete for the same rows.</summary>
    public Task SendAsync(Uri server, long first, long count, CancellationToken token) =>
        new HttpLoad(server, number => CreateRequest(first + number))
        {
            PerSecond = perSecond,
            Connections = connections,
            Count = count,
            OnResponse = (number, status) =>
            {
                if (status < 300) Accepted.Enqueue(first + number);
            },
        }.RunAsync(token);

    /// <summary>Asserts what must hold once the sample has caught up, and returns what was compared.</summary>
    public abstract Task<string> JudgeAsync(Evidence evidence, params Uri[] servers);

    protected abstract LoadRequest CreateRequest(long number);

    /// <summary>Each accepted request needs a record of its own. Otherwise, a repeated request would hide that one was lost.</summary>
    protected static IEnumerable<T> FindLost<T>(IEnumerable<T> accepted, IEnumerable<T> logged)
        where T : notnull
    {
        Dictionary<T, int> records = logged.CountBy(static one => one).ToDictionary();
        return accepted.CountBy(static one => one).Where(one => one.Value > records.GetValueOrDefault(one.Key)).Select(one => one.Key);
    }

    protected static void AssertNone<T>(string what, IEnumerable<T> items)
    {
        if (items.ToList() is [var first, ..] all) Assert.Fail($"There are {all.Count} {what}, for example {first}.");
    }
}
