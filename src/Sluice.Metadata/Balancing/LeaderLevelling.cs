namespace Sluice.Metadata.Balancing;

/// <summary>
/// Evens out the preferred leaders by changing the order of replicas, which copies nothing: first in each topic, then over all topics as
/// far as each stays even. A broker gives a partition to one that leads at least two fewer, if necessary along a chain of brokers.
/// </summary>
internal sealed class LeaderLevelling
{
    /// <summary>A search for a chain may look at every partition, which a smaller difference is not worth.</summary>
    private const double ChainTolerance = 0.02;

    private readonly Layout _layout;
    private readonly int[] _leaders;
    private readonly int[] _topics;
    private readonly BrokerTally[] _ofTopics;

    /// <summary>The partitions that each broker leads, of those that are being evened out, and the index of each in its list.</summary>
    private readonly List<int>[] _led;
    private readonly int[] _places;

    /// <summary>The partition through which a search has reached each broker.</summary>
    private readonly Dictionary<int, int> _reachedBy = [];
    private bool _isOverTopics;

    public LeaderLevelling(Layout layout)
    {
        _layout = layout;
        _leaders = [.. Enumerable.Range(0, layout.Partitions.Length).Select(partition => layout.HoldersOf(partition)[0])];
        _topics = [.. layout.Topics.SelectMany(static (topic, index) => Enumerable.Repeat(index, topic.End - topic.First))];
        _ofTopics =
            [.. layout.Topics.Select(topic => new BrokerTally(new(_leaders, topic.First, topic.End - topic.First), layout.Brokers.Length))];
        _led = Array.ConvertAll(layout.Brokers, static _ => new List<int>());
        _places = new int[_leaders.Length];
    }

    public void Run()
    {
        foreach (LayoutTopic topic in _layout.Topics) Level(topic.First, topic.End);
        _isOverTopics = true;
        Level(0, _leaders.Length);
        for (int partition = 0; partition < _leaders.Length; partition++) _layout.Prefer(partition, _leaders[partition]);
    }

    private void Level(int first, int end)
    {
        for (int partition = first; partition < end; partition++) Note(partition);
        while (TryHandOverDirectly(first, end) || TryHandOverAlongChains(first, end))
        {
        }
        for (int partition = first; partition < end; partition++) _led[_leaders[partition]].Clear();
    }

    private bool TryHandOverDirectly(int first, int end)
    {
        bool hasChanged = false;
        for (int partition = first; partition < end; partition++)
        {
            (int best, int fewest) = (-1, _led[_leaders[partition]].Count - 1);
            foreach (int to in _layout.HoldersOf(partition))
                if (_led[to].Count < fewest && MayHandOver(partition, to)) (best, fewest) = (to, _led[to].Count);
            if (best < 0) continue;
            HandOver(partition, best);
            hasChanged = true;
        }
        return hasChanged;
    }

    private bool TryHandOverAlongChains(int first, int end)
    {
        bool hasChanged = false;
        HashSet<int> stuck = [];
        int fewest = end - first < _layout.Active.Length ? 0 : _layout.Active.Min(broker => (int?)_led[broker.Index].Count) ?? 0;
        int enough = fewest + Math.Max(1, (int)(fewest * ChainTolerance));
        var givers = new ArraySegment<int>(_leaders, first, end - first).Where(broker => _led[broker].Count > enough).Distinct();
        foreach (int start in givers.OrderByDescending(broker => _led[broker].Count))
        {
            if (stuck.Contains(start)) continue;
            int to = FindChain(start, stuck);

            // The brokers that come later lead no more than this one, so they would find nothing there either.
            if (to < 0) stuck.UnionWith(_reachedBy.Keys);
            hasChanged |= to >= 0;
            while (to >= 0 && to != start) to = HandOver(_reachedBy[to], to);
        }
        return hasChanged;
    }

    /// <summary>Returns the nearest broker that leads at least two fewer, or −1.</summary>
    private int FindChain(int start, HashSet<int> stuck)
    {
        _reachedBy.Clear();
        _reachedBy[start] = -1;
        var queue = new Queue<int>([start]);
        while (queue.TryDequeue(out int from))
        {
            foreach (int partition in _led[from])
            {
                foreach (int to in _layout.HoldersOf(partition))
                {
                    if (_reachedBy.ContainsKey(to) || stuck.Contains(to) || !MayHandOver(partition, to)) continue;
                    _reachedBy[to] = partition;
                    if (_led[to].Count <= _led[start].Count - 2) return to;
                    queue.Enqueue(to);
                }
            }
        }
        return -1;
    }

    private bool MayHandOver(int partition, int to)
    {
        int from = _leaders[partition];
        BrokerTally topic = _ofTopics[_topics[partition]];
        return _layout.Brokers[from].IsActive && _layout.Brokers[to].IsActive && (!_isOverTopics || topic[from] > topic[to])
            && !_layout.Partitions[partition].IsPinned;
    }

    /// <summary>Returns the former leader.</summary>
    private int HandOver(int partition, int to)
    {
        int from = _leaders[partition];
        (int last, int place) = (_led[from][^1], _places[partition]);
        (_led[from][place], _places[last]) = (last, place);
        _led[from].RemoveAt(_led[from].Count - 1);
        _ofTopics[_topics[partition]].Replace(partition, to);
        Note(partition);
        return from;
    }

    private void Note(int partition)
    {
        _places[partition] = _led[_leaders[partition]].Count;
        _led[_leaders[partition]].Add(partition);
    }
}
