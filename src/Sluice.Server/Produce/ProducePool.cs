using Sluice.Server.Network.Authorization;
using Sluice.Server.Replicas.Partitions;

namespace Sluice.Server.Produce;

/// <summary>Keeps the produce operations of one loop, so that requests can use their arrays again. Only that loop may use it.</summary>
internal sealed class ProducePool(Action<List<Partition>> requestFlushes)
{
    /// <summary>More than the requests of a busy step are not kept.</summary>
    private const int MaxKept = 1024;

    private readonly Stack<ProduceOperation> _spare = new();

    public AllowedTopics AllowedTopics { get; } = new();

    public ProduceOperation Rent() => _spare.Count > 0 ? _spare.Pop() : new ProduceOperation(this);

    public void Return(ProduceOperation operation)
    {
        if (_spare.Count < MaxKept) _spare.Push(operation);
    }

    public FlushRequests CreateFlushRequests() => new(requestFlushes);
}
