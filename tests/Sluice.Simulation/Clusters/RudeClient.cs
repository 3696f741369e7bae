using Sluice.Base;
using Sluice.Protocol;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Opens many connections at once. On some it asks for records and never reads them, and on others it sends half of a request. Later it
/// closes or resets all of them.
/// </summary>
internal sealed class RudeClient(ClusterWorld world)
{
    private const int Turns = 200;
    private const int MostConnections = 40;
    private const int Fetches = 4;

    private readonly List<SteppedClient> _connections = [];

    public void Turn()
    {
        foreach (SteppedClient connection in _connections) connection.Pump();
        if (world.Random.NextInt(Turns) > 0) return;
        if (_connections.Count > 0)
        {
            Leave();
            return;
        }
        world.Tally.Count(FaultKind.ConnectionStorm);
        SteppedMember broker = world.Brokers[world.Random.NextInt(world.Brokers.Length)];
        for (int left = world.Random.NextInt(MostConnections); left > 0; left--) _connections.Add(Connect(broker));
    }

    public void Leave()
    {
        foreach (SteppedClient connection in _connections)
        {
            if (world.Random.NextInt(2) == 0) connection.Close();
            else connection.Reset();
        }
        _connections.Clear();
    }

    private SteppedClient Connect(SteppedMember broker)
    {
        SteppedClient connection = broker.Connect("rude");
        connection.IsReading = false;
        byte[] fetch = connection.Frame(ApiKey.Fetch, SteppedRequests.FetchVersion, SteppedRequests.FetchOf(ClusterPlan.Topic, (0, 0)));
        for (int left = world.Random.NextInt(Fetches); left > 0; left--) connection.SendRaw(fetch);
        connection.SendRaw(fetch.AsSpan(0, world.Random.NextInt(fetch.Length)));
        return connection;
    }
}
