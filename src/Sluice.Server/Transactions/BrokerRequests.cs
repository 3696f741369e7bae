using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Requests;

namespace Sluice.Server.Transactions;

/// <summary>
/// Asks other brokers about the partitions of transactions. Each broker has one request under way, and what comes meanwhile goes into the
/// next. Nothing is repeated here, because another broker may be responsible by then. Owned by a processor loop.
/// </summary>
/// <typeparam name="TKey">Tells the items of a request apart.</typeparam>
/// <typeparam name="TItem">The part of a request that concerns one transaction.</typeparam>
/// <typeparam name="TResponse">The response.</typeparam>
internal abstract class BrokerRequests<TKey, TItem, TResponse>(
    ApiKey api, short lowestVersion, TransactionServices node, ProcessorLoop loop)
    where TKey : notnull
    where TResponse : class, IMessage, new()
{
    private const int MaxItems = 256;
    private const int MaxWaiting = 10_000;

    private readonly Dictionary<int, Link> _links = [];
    private bool _isClosed;

    /// <summary>
    /// Sends an item. <paramref name="onDone"/> is called once, perhaps at once, and can look up the result of each partition.
    /// </summary>
    public void Send(int broker, TKey key, TItem item, Action<Func<TopicPartition, ErrorCode>> onDone)
    {
        if (!_links.TryGetValue(broker, out Link? link) && AddressOf(broker) is { } address)
        {
            link = new Link(new PeerConnection(node.Transport, loop.Lane, address.Host, address.Port, node.Peers, loop.Buffers));
            _links.Add(broker, link);
        }
        if (link is null || link.Waiting.Count >= MaxWaiting)
        {
            onDone(static _ => ErrorCode.BrokerNotAvailable);
            return;
        }
        link.Waiting.Enqueue(new Entry(key, item, onDone));
        SendNext(link);
    }

    /// <summary>Lets the requests fail whose broker is fenced or has another address.</summary>
    public void DropStaleLinks()
    {
        foreach ((int broker, Link link) in _links.ToArray())
        {
            if (AddressOf(broker) is { } address && address.Host == link.Connection.Host && address.Port == link.Connection.Port) continue;
            _links.Remove(broker);
            link.Connection.Abandon();
        }
    }

    public void Close()
    {
        _isClosed = true;
        DropStaleLinks();
    }

    protected abstract IMessage CreateRequest(List<TItem> items);

    /// <summary>Adds the results of a response. Returns the error of the whole request.</summary>
    protected abstract ErrorCode Read(TResponse response, Dictionary<(TKey, TopicPartition), ErrorCode> results);

    private EndpointImage? AddressOf(int id)
    {
        BrokerView view = node.View.Current;
        return !_isClosed && view.Image.Cluster.Broker(id) is { Fenced: false } broker
            ? broker.Endpoint(view.Settings.Listeners.InterBrokerName)
            : null;
    }

    private void SendNext(Link link)
    {
        if (link.IsBusy || link.Waiting.Count == 0) return;
        List<Entry> sent = [];
        HashSet<TKey> keys = [];
        for (int left = link.Waiting.Count; left > 0 && sent.Count < MaxItems; left--)
        {
            Entry entry = link.Waiting.Dequeue();
            if (keys.Add(entry.Key)) sent.Add(entry);
            else link.Waiting.Enqueue(entry);
        }
        link.IsBusy = true;
        IMessage request = CreateRequest(sent.ConvertAll(static entry => entry.Item));
        link.Connection.Send(
            new PeerRequest<TResponse>(api, _ => request, response => OnResponse(link, sent, response)) { LowestVersion = lowestVersion });
    }

    private void OnResponse(Link link, List<Entry> sent, TResponse? response)
    {
        Dictionary<(TKey, TopicPartition), ErrorCode> results = [];
        ErrorCode ofOthers = ErrorCode.NetworkException;
        if (response is null)
        {
            sent.AddRange(link.Waiting);
            link.Waiting.Clear();
        }
        else if (Read(response, results) is var error and not ErrorCode.None)
        {
            ofOthers = error;
        }
        link.IsBusy = false;
        foreach (Entry entry in sent) entry.OnDone(partition => results.GetValueOrDefault((entry.Key, partition), ofOthers));
        SendNext(link);
    }

    private readonly record struct Entry(TKey Key, TItem Item, Action<Func<TopicPartition, ErrorCode>> OnDone);

    private sealed class Link(PeerConnection connection)
    {
        public PeerConnection Connection => connection;

        public Queue<Entry> Waiting { get; } = new();

        public bool IsBusy { get; set; }
    }
}
