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
        List<BrokerAddress> misrouted = [];
        foreach (BrokerAddress address in ListAddresses(view, misrouted, wasReached: () => refusal is not null))
        {
            try
            {
                TResponse response = await RequestAsync(address, request, cancellationToken).Stay();
                runtime.BootstrapNames.OnAttempt(failure: null);
                return response;
            }
            catch (KafkaException failure) when (failure.IsRetriable)
            {
                runtime.BootstrapNames.OnAttempt(failure);
                if (failure.Error.Id == ClientErrors.MisroutedId) misrouted.Add(address);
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
        if (refusal is null && runtime.BootstrapNames.AreOverdue(runtime.Settings.ResolveTimeout, runtime.Uptime))
            throw ClientErrors.Unresolved(failures.Values);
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

    /// <summary>If no node of the known cluster has responded, the client begins again with whatever its settings lead to now.</summary>
    private IEnumerable<BrokerAddress> ListAddresses(ClusterView view, List<BrokerAddress> misrouted, Func<bool> wasReached)
    {
        foreach (BrokerAddress address in Choose(view).Concat(runtime.BootstrapServers).Distinct()) yield return address;
        if (wasReached()) yield break;
        foreach (BrokerAddress address in runtime.BootstrapServers.Where(misrouted.Contains))
        {
            runtime.Nodes.Forget(address);
            yield return address;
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
