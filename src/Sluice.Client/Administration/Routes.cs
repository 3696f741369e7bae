namespace Sluice.Administration;

/// <summary>Says which broker is responsible for each item, such as the leader of a partition or the coordinator of a group.</summary>
internal sealed class Routes<TItem> where TItem : notnull
{
    private readonly Dictionary<BrokerNode, List<TItem>> _byBroker = [];
    private readonly Dictionary<TItem, Error> _failures = [];

    public IReadOnlyDictionary<BrokerNode, List<TItem>> ByBroker => _byBroker;

    /// <summary>The items without a responsible broker.</summary>
    public IReadOnlyDictionary<TItem, Error> Failures => _failures;

    /// <summary>Asks the cluster whether a broker is no longer responsible for its items. Null if that can't change.</summary>
    public Func<BrokerNode, IReadOnlyList<TItem>, CancellationToken, Task<bool>>? IsReplacedAsync { get; set; }

    public void Add(TItem item, BrokerNode broker)
    {
        if (_byBroker.TryGetValue(broker, out List<TItem>? items)) items.Add(item);
        else _byBroker[broker] = [item];
    }

    public void Fail(TItem item, Error error) => _failures[item] = error;

    /// <summary>Returns the broker that is responsible for the only item. If a response has named several, it is the first one.</summary>
    /// <exception cref="KafkaException">There is none.</exception>
    public BrokerNode Single()
    {
        if (_failures.Values.FirstOrDefault() is { } error) throw error.ToException();
        return _byBroker.Count > 0
            ? WithRole(_byBroker.Keys.First())
            : throw AdminErrors.IncompleteResponse(nameof(ApiKey.FindCoordinator));
    }

    /// <summary>Sends a request to each broker at the same time. What one of them fails to do doesn't concern the others.</summary>
    /// <param name="send">Sends the items of a broker.</param>
    /// <param name="fail">Creates the result of an item that failed.</param>
    /// <param name="cancellationToken">
    /// The token that <paramref name="send"/> uses. If it is canceled, the results of the brokers that have responded aren't lost, and the
    /// items of the others have a retriable error.
    /// </param>
    public async Task<IEnumerable<TResult>> SendAsync<TResult>(
        Func<BrokerNode, IReadOnlyList<TItem>, Task<IEnumerable<TResult>>> send,
        Func<TItem, Error, TResult> fail,
        CancellationToken cancellationToken)
    {
        IEnumerable<TResult>[] results = await Task.WhenAll(_byBroker.Select(pair => SendOneAsync(pair.Key, pair.Value))).Stay();
        return [.. results.SelectMany(static one => one), .. _failures.Select(pair => fail(pair.Key, pair.Value))];

        async Task<IEnumerable<TResult>> SendOneAsync(BrokerNode broker, List<TItem> items)
        {
            try
            {
                return await send(WithRole(broker), items).Stay();
            }
            catch (KafkaException failure)
            {
                return items.Select(item => fail(item, failure.Error));
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                Error error = AdminErrors.NoResponse(broker);
                return items.Select(item => fail(item, error));
            }
        }
    }

    private BrokerNode WithRole(BrokerNode broker) => IsReplacedAsync is { } ask
        ? broker with { IsReplacedAsync = token => ask(broker, _byBroker[broker], token) }
        : broker;
}
