using Sluice.Connections;
using Sluice.Consuming.Groups;
using Sluice.Logins;

namespace Sluice.Metadata;

/// <summary>Sends a request that every broker can handle: to the known ones in a random order, then to those of the settings.</summary>
internal sealed class AnyBroker(ClientRuntime runtime, BrokerConnections connections)
{
    /// <summary>
    /// How many of the known brokers are tried. If none of them can be reached, each takes seconds, and the others are probably gone too.
    /// </summary>
    internal const int MaxKnown = 4;

    /// <exception cref="BrokerUnreachableException">No broker responded.</exception>
    public async Task<TResponse> RequestAsync<TResponse>(
        ClusterView view, Func<BrokerConnection, CancellationToken, Task<TResponse>> request, CancellationToken cancellationToken)
    {
        var failures = new Dictionary<string, string>();
        KafkaException? refusal = null;
        foreach (BrokerAddress address in Choose(view).Concat(runtime.BootstrapServers).Distinct())
        {
            try
            {
                return await RequestAsync(address, request, cancellationToken).Stay();
            }
            catch (KafkaException failure) when (failure.IsRetriable)
            {
                failures[address.ToString()] = failure.Error.Reason;
                if (LoginErrors.IsProviderOutage(failure.Error))
                    refusal ??= new BrokerUnreachableException(failure.Error) { Attempts = failures };
                if (GroupErrors.ConcernsCoordinator(failure.Error.Code)) refusal ??= failure; // this broker was reached
            }
            catch (KafkaException failure) when (failure.Error.Code == ErrorCode.UnsupportedVersion)
            {
                refusal = failure; // while a cluster is upgraded, its brokers have different versions
            }
            catch (KafkaException failure) when (LoginErrors.ConcernsOneBroker(failure.Error))
            {
                refusal = failure;
            }
        }
        throw refusal ?? ClientErrors.Unreachable(failures, runtime.Settings.UsesControllers);
    }

    /// <summary>Brokers close idle connections at any moment, so the loss of an old one says nothing about its broker.</summary>
    private async Task<TResponse> RequestAsync<TResponse>(
        BrokerAddress address, Func<BrokerConnection, CancellationToken, Task<TResponse>> request, CancellationToken cancellationToken)
    {
        BrokerConnection connection = await connections.GetAsync(address, cancellationToken).Stay();
        bool isOld = connection.HasServed;
        try
        {
            return await request(connection, cancellationToken).Stay();
        }
        catch (KafkaException failure) when (isOld && failure.Error.Code == ErrorCode.NetworkException)
        {
            connection = await connections.GetAsync(address, cancellationToken).Stay();
            return await request(connection, cancellationToken).Stay();
        }
    }

    private BrokerAddress[] Choose(ClusterView view)
    {
        BrokerAddress[] known = [.. view.Brokers.Values];
#pragma warning disable CA5394 // The order only spreads the load.
        Random.Shared.Shuffle(known);
#pragma warning restore CA5394
        return [.. known.OrderBy(connections.IsDoubtful).Take(MaxKnown)];
    }
}
