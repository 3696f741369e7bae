using Sluice.Protocol;
using Sluice.Protocol.Wire;

namespace Sluice.Registry.Store;

/// <summary>Sends the requests for which the client has no calls.</summary>
internal static class BrokerRequests
{
    public static async Task<TResponse> SendAsync<TResponse>(
        this KafkaClient client, BrokerDescription broker, ApiKey api, short version, IMessage request, CancellationToken cancellation)
        where TResponse : IMessage, new()
    {
        var writer = new WireWriter();
        request.Write(writer, version);
        byte[] bytes = await client.SendRequestAsync(broker.Host, broker.Port, api, version, writer.Written.ToArray(), cancellation);
        var reader = new WireReader(bytes, int.MaxValue);
        var response = new TResponse();
        response.Read(ref reader, version);
        return response;
    }
}
