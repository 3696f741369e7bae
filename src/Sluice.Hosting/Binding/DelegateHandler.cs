using Sluice.Hosting.Listeners;

namespace Sluice.Hosting.Binding;

internal delegate ValueTask RecordCall<TKey, TValue>(
    in ConsumeResult<TKey, TValue> record, MessageContext context, CancellationToken cancellationToken);

internal delegate ValueTask BatchCall<TKey, TValue>(
    ConsumeBatch<TKey, TValue> batch, MessageContext context, CancellationToken cancellationToken);

/// <summary>What all ways to write a listener end in. One of the two delegates is set.</summary>
internal sealed class DelegateHandler<TKey, TValue>(RecordCall<TKey, TValue>? onRecord, BatchCall<TKey, TValue>? onBatch)
    : ListenerHandler<TKey, TValue>
{
    public override ValueTask HandleAsync(
        in ConsumeResult<TKey, TValue> record, MessageContext? context, CancellationToken cancellationToken) =>
        onRecord!(in record, context!, cancellationToken);

    public override ValueTask HandleAsync(ConsumeBatch<TKey, TValue> batch, MessageContext? context, CancellationToken cancellationToken) =>
        onBatch!(batch, context!, cancellationToken);
}
