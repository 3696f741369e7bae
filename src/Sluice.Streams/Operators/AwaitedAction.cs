using Sluice.Streams.Tasks;

namespace Sluice.Streams.Operators;

/// <summary>Awaits the application's function for each record, without any state.</summary>
internal sealed class AwaitedAction<TKey, TValue>(Func<TKey, TValue, CancellationToken, ValueTask> action) : IHandlerCalls
{
    private readonly Queue<(TKey Key, TValue Value)> _waiting = new();

    public bool HasCalls => _waiting.Count > 0;

    public void Add(TKey key, TValue value) => _waiting.Enqueue((key, value));

    public ValueTask CallNextAsync(CancellationToken cancellationToken)
    {
        (TKey key, TValue value) = _waiting.Dequeue();
        return action(key, value, cancellationToken);
    }

    public void Clear() => _waiting.Clear();
}
