using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>A topic for one or more runs. The floor has no topics, so that its files are emptied instead.</summary>
internal sealed class Topic : IDisposable
{
    private readonly Server _server;

    public Topic(Server server, RunPlace place, int partitions)
    {
        _server = server;
        Name = place.NextTopic();
        if (!server.Endpoint.IsFloor) server.Topics.Create([Name], partitions);
        else RenewFloor();
    }

    public string Name { get; }

    /// <summary>Appends a batch several times.</summary>
    public void Fill(int partition, byte[] batch, int count)
    {
        if (_server.Endpoint.IsFloor) return;
        using var leader = new AdminConnection(_server.LeaderOf(partition));
        for (int i = 0; i < count; i++) leader.Produce(Name, partition, batch, Requests.AllAcks);
    }

    /// <summary>Deletes the topic and waits until its files are deleted, so that the system doesn't write them to the disk.</summary>
    public void Dispose()
    {
        if (_server.HasEnded) return;
        if (_server.Endpoint.IsFloor) RenewFloor();
        else _server.Topics.Delete([Name]);
    }

    private void RenewFloor()
    {
        using var admin = new AdminConnection(_server.Endpoint);
        admin.RenewFloor();
    }
}
