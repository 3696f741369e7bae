using Sluice.Protocol.Wire;

namespace Sluice.Connections;

/// <summary>A request that the application has encoded itself.</summary>
internal sealed class RawRequest(ApiKey api, short version, byte[] body)
{
    public async Task<byte[]> SendAsync(
        ClientRuntime runtime, BrokerConnections connections, string host, int port, CancellationToken cancellationToken)
    {
        var address = new BrokerAddress(host, port);
        if (!address.IsPossible) throw new ArgumentException($"{address} is not the address of a node.", nameof(host));
        BrokerConnection connection = await connections.GetAsync(address, cancellationToken).Stay();
        if (connection.Versions.Choose(api, version, address) != version) throw ClientErrors.UnsupportedApi(address, api);
        var frame = new RequestFrame(api, version, runtime.Settings.ClientId);
        frame.WriteBlock(body);
        Task<ResponseFrame> sent =
            await connection.SendAsync(frame, runtime.Settings.RequestTimeout, cancellationToken).Stay();
        using ResponseFrame response = await sent.WaitOrDisposeAsync(cancellationToken).Stay();
        WireReader reader = response.OpenReader(api, version);
        return reader.ReadSpan(reader.Remaining).ToArray();
    }
}
