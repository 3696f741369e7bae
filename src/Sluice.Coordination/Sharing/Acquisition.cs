using Sluice.Base;
using Sluice.Coordination.ShareStates;

namespace Sluice.Coordination.Sharing;

/// <summary>What one fetch takes from one share partition, while it is offered one batch of the log after the other.</summary>
/// <param name="member">Who gets the records.</param>
/// <param name="maxRecords">How many it wants.</param>
/// <param name="isStrict">False if it also takes the rest of the last batch, which is sent anyway.</param>
/// <param name="now">When the locks begin.</param>
public sealed class Acquisition(string member, int maxRecords, bool isStrict, Instant now)
{
    private readonly List<StateBatch> _ranges = [];

    /// <summary>The acquired offsets, in their order.</summary>
    public IReadOnlyList<StateBatch> Ranges => _ranges;

    /// <summary>The number of acquired offsets.</summary>
    public int Count { get; private set; }

    internal string Member => member;

    internal Instant Now => now;

    /// <summary>The last offset that may be acquired, once the fetch has come to a record that failed often.</summary>
    internal long? Bound { get; set; }

    internal bool WantsBatch => Count < maxRecords;

    /// <summary>How many more offsets of the current batch may be acquired.</summary>
    internal int Room => (isStrict ? maxRecords : int.MaxValue) - Count;

    internal void Add(long first, long last, short deliveries)
    {
        Count += (int)(last - first + 1);
        if (_ranges is [.., var before] && before.LastOffset + 1 == first && before.DeliveryCount == deliveries)
            _ranges[^1] = before with { LastOffset = last };
        else
            _ranges.Add(new StateBatch(first, last, DeliveryState.Acquired, deliveries));
    }
}
