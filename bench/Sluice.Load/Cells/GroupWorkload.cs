using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="GroupCell"/>.</summary>
internal sealed class GroupWorkload : IWorkload
{
    private const int WarmParts = 5;

    private readonly GroupCell _cell;
    private readonly LoadLoop _loop;
    private readonly Topic _topic;

    public GroupWorkload(GroupCell cell, Server server, RunPlace place)
    {
        _cell = cell;
        _topic = new Topic(server, place, partitions: 1);
        using var admin = new AdminConnection(server.Endpoint);
        FrameRing[] rings = [.. Enumerable.Range(0, cell.Members).Select(i => Ring(admin, $"{_topic.Name}-{i:d4}"))];
        _loop = new LoadLoop(_ => server.Endpoint, cell.Members, depth: 1);
        _loop.Use(connection => rings[connection]);
    }

    public void Warm(double seconds)
    {
        for (double done = 0; done < seconds;) done += _loop.Run(_cell.Requests / WarmParts);
    }

    public void Prepare()
    {
    }

    public Sample Run()
    {
        double seconds = _cell.Rate == 0 ? _loop.Run(_cell.Requests) : _loop.RunPaced(_cell.Requests, _cell.Rate);
        return new Sample { Seconds = seconds, Count = _cell.Requests, Latencies = _loop.Latencies };
    }

    public void Clean()
    {
    }

    public void Dispose()
    {
        _loop.Dispose();
        _topic.Dispose();
    }

    private FrameRing Ring(AdminConnection admin, string group)
    {
        (string member, int generation) = admin.JoinAlone(group);
        if (_cell.IsHeartbeat) return FrameRing.Repeat(Requests.Heartbeat(group, member, generation), 1, ResponseCheck.ForHeartbeat());
        byte[] commit = Requests.OffsetCommit(group, member, generation, _topic.Name);
        return FrameRing.Repeat(commit, 1, ResponseCheck.ForOffsetCommit(_topic.Name));
    }
}
