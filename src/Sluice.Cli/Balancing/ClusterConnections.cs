using System.Globalization;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Cli.Balancing;

/// <summary>Connections to the brokers of a cluster. Each is opened when it is needed.</summary>
internal abstract class ClusterConnections : IDisposable
{
    private readonly Dictionary<int, AdminConnection> _connections = [];

    /// <summary>Asks the first broker that responds which brokers there are.</summary>
    /// <param name="bootstrapServers">HOST:PORT, or several with commas.</param>
    protected ClusterConnections(string bootstrapServers)
    {
        BootstrapServers = bootstrapServers;
        (string, int)[] addresses = [.. bootstrapServers.Split(',', StringSplitOptions.TrimEntries).Select(ParseAddress)];
        IOException? failure = null;
        foreach ((string host, int port) in addresses)
        {
            try
            {
                using var connection = new AdminConnection(host, port);
                var described = connection.Send<DescribeClusterResponse>(
                    ApiKey.DescribeCluster, 2, new DescribeClusterRequest { EndpointType = 1, IncludeFencedBrokers = true });
                if ((ErrorCode)described.ErrorCode == ErrorCode.MismatchedEndpointType)
                    throw new CommandFailedException($"{host}:{port} is the port of a controller. Name one for clients.");
                Check("describe the cluster", described.ErrorCode, described.ErrorMessage);
                Brokers = described.Brokers;
                return;
            }
            catch (IOException e)
            {
                failure = e;
            }
        }
        throw failure!;
    }

    /// <summary>The addresses that the user gave.</summary>
    public string BootstrapServers { get; }

    /// <summary>All brokers, also those that are fenced.</summary>
    public IReadOnlyList<DescribeClusterResponseBroker> Brokers { get; }

    /// <summary>The ids of the brokers that can respond.</summary>
    public IEnumerable<int> LiveBrokers => Brokers.Where(static broker => !broker.IsFenced).Select(static broker => broker.BrokerId);

    public void Dispose()
    {
        foreach (AdminConnection connection in _connections.Values) connection.Dispose();
    }

    /// <summary>Asks any broker that responds.</summary>
    protected TResponse SendToAny<TResponse>(ApiKey key, short version, IMessage request)
        where TResponse : class, IMessage, new()
    {
        IOException? failure = null;
        foreach (int broker in LiveBrokers.OrderByDescending(_connections.ContainsKey).ToArray())
        {
            try
            {
                return Send<TResponse>(broker, key, version, request);
            }
            catch (IOException e)
            {
                failure = e;
            }
        }
        throw failure ?? new IOException("The cluster has no broker that is alive.");
    }

    /// <summary>Asks one broker. A connection that has ended meanwhile is replaced once.</summary>
    protected TResponse Send<TResponse>(int broker, ApiKey key, short version, IMessage request)
        where TResponse : class, IMessage, new()
    {
        bool isReused = _connections.Remove(broker, out AdminConnection? connection);
        if (connection is null)
        {
            DescribeClusterResponseBroker address = Brokers.First(other => other.BrokerId == broker);
            connection = new AdminConnection(address.Host, address.Port);
        }
        try
        {
            var response = connection.Send<TResponse>(key, version, request);
            _connections[broker] = connection;
            return response;
        }
        catch (IOException)
        {
            connection.Dispose();
            if (!isReused) throw;
        }
        return Send<TResponse>(broker, key, version, request);
    }

    protected static void Check(string what, short error, string? message)
    {
        if (error != 0) throw new CommandFailedException($"The cluster refused to {what}: {Reason(error, message)}");
    }

    protected static string Reason(short error, string? message) => message ?? ((ErrorCode)error).Message();

    private static (string Host, int Port) ParseAddress(string text)
    {
        int colon = text.LastIndexOf(':');
        if (colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
            return (text[..colon].Trim('[', ']'), port);
        throw CommandFailedException.Usage($"--bootstrap-server {text}: write it as HOST:PORT.");
    }
}
