using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// A client of the cluster. It has one request on its way at a time. If it gets no response in time it connects again, and the old request
/// may still be carried out after the next ones.
/// </summary>
internal abstract class ClusterClient(ClusterWorld world, string name)
{
    private SteppedClient? _connection;
    private SteppedMember? _to;
    private Func<bool>? _tryComplete;
    private long _activeMs; // when bytes were sent or received last

    /// <summary>How long it waits for a response. Most clients give up far sooner than real ones.</summary>
    public int PatienceMs { get; init; } = 200 + world.Random.NextInt(world.Random.NextInt(3) == 0 ? 5000 : 1000);

    protected ClusterWorld World => world;

    protected string Name => name;

    /// <summary>Takes a response if there is one, or sends the next request.</summary>
    public void Turn()
    {
        if (_tryComplete is { } tryComplete)
        {
            if (_connection!.Pump()) _activeMs = world.Cluster.NowMs;
            if (!tryComplete())
            {
                if (!_connection.IsClosed && world.Cluster.NowMs - _activeMs < PatienceMs) return;
                Disconnect();
                OnNoResponse();
                return;
            }
        }
        Act();
    }

    /// <summary>Sends the next request, if there is one to send.</summary>
    protected abstract void Act();

    /// <summary>The last request has no response.</summary>
    protected virtual void OnNoResponse()
    {
    }

    /// <summary>Sends a request.</summary>
    protected void Ask<TResponse>(SteppedMember to, ApiKey key, short version, IMessage request, Action<TResponse> onResponse)
        where TResponse : class, IMessage, new()
    {
        if (_to != to || _connection is { IsClosed: true }) Disconnect();
        _to = to;
        _connection ??= to.Connect(name);
        _connection.Send(key, version, request);
        _activeMs = world.Cluster.NowMs;
        (int life, int scrubs) = (to.Life, world.Damage.Scrubs);
        _tryComplete = () =>
        {
            if (_connection.TakeResponse<TResponse>(key, version) is not { } response) return false;
            _tryComplete = null;
            world.Tally.Count(Counter.Responses);
            if (RecordsOf(response).Any(records => world.Damage.Excuses(to.Id, life, scrubs, records))) OnNoResponse();
            else onResponse(response);
            return true;
        };
    }

    protected SteppedMember AnyBroker() => world.Brokers[world.Random.NextInt(world.Brokers.Length)];

    public void Disconnect()
    {
        _tryComplete = null;
        _connection?.Close();
        _connection = null;
    }

    private static IEnumerable<byte[]?> RecordsOf(IMessage response) => response switch
    {
        FetchResponse fetch => fetch.Responses.SelectMany(static topic => topic.Partitions, static (_, one) => one.Records),
        ShareFetchResponse fetch => fetch.Responses.SelectMany(static topic => topic.Partitions, static (_, one) => one.Records),
        _ => [],
    };
}
