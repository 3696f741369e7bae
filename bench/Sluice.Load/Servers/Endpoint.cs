using Sluice.Base.Transports;
using Sluice.Load.Loops;

namespace Sluice.Load.Servers;

/// <summary>The address of a server. The floor doesn't use Kafka's protocol.</summary>
internal readonly record struct Endpoint(string Host, int Port, bool IsFloor)
{
    public bool HasTls { get; init; }

    /// <summary>The requests with which each connection logs in, or null.</summary>
    public byte[][]? Login { get; init; }

    public IConnection Connect(ITransport transport) =>
        HasTls ? new TlsConnection(transport.Connect(Host, Port), Login) : transport.Connect(Host, Port);
}
