using Sluice.Base.Lanes;
using Sluice.Protocol;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;

namespace Sluice.Stepped.Pretended;

/// <summary>A connection that follows the leader of the quorum. Owned by one lane.</summary>
internal sealed class ControllerLine(PretendedBrokers fleet, Lane lane)
{
    private PeerConnection? _connection;
    private int _leaderId;

    /// <summary><paramref name="done"/> gets null if there is no response.</summary>
    public void Ask<TResponse>(ApiKey key, IMessage request, Action<TResponse?> done)
        where TResponse : class, IMessage, new() => Send(new PeerRequest<TResponse>(key, _ => request, done));

    public void Send(PeerRequest request)
    {
        LeaveFormerLeader();
        if (_connection is null)
        {
            int leaderId = _leaderId = fleet.Metadata.LeaderId;
            (_, string host, int port) = fleet.Setup.Controllers.First(controller => controller.Id == leaderId);
            _connection = fleet.Connect(lane, host, port);
        }

        _connection.Send(request);
    }

    /// <summary>Lets the requests fail that wait for a controller which no longer leads.</summary>
    public void LeaveFormerLeader()
    {
        if (_leaderId != fleet.Metadata.LeaderId) Close();
    }

    public void Close()
    {
        PeerConnection? former = _connection;
        _connection = null;
        former?.Abandon();
    }
}
