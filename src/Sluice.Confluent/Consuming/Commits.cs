namespace Sluice.Confluent;

/// <summary>Commits offsets, one commit at a time, so that an automatic one never takes back a later one.</summary>
internal sealed class Commits(
    Sluice.IConsumer<byte[], byte[]> inner, ConsumedPartitions partitions, bool areAutomatic, Action<CommittedOffsets> onAutomatic)
    : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private PeriodicTimer? _timer;

    public async Task RepeatAsync(int intervalMs)
    {
        if (!areAutomatic || intervalMs == 0) return;
        _timer = new PeriodicTimer(TimeSpan.FromMilliseconds(intervalMs));
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false)) await CommitIfAutomaticAsync().ConfigureAwait(false);
    }

    public void CommitIfAutomatic() => CommitIfAutomaticAsync().GetAwaiter().GetResult();

    /// <summary>Commits these offsets, or the stored ones.</summary>
    public List<TopicPartitionOffset> Commit(Sluice.TopicPartitionOffset[]? offsets)
    {
        CommittedOffsets outcome = CommitAsync(offsets).GetAwaiter().GetResult();
        return outcome.Error.IsError
            ? throw new KafkaException(outcome.Error)
            : [.. outcome.Offsets.Select(static one => one.TopicPartitionOffset)];
    }

    public void Dispose() => _timer?.Dispose();

    private async Task CommitIfAutomaticAsync()
    {
        if (areAutomatic && await CommitAsync(null).ConfigureAwait(false) is { Offsets.Count: > 0 } outcome) onAutomatic(outcome);
    }

    private async Task<CommittedOffsets> CommitAsync(Sluice.TopicPartitionOffset[]? offsets)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        offsets ??= partitions.FindUncommitted();
        try
        {
            if (offsets.Length == 0) return new CommittedOffsets([], ErrorCode.Local_NoOffset);
            await inner.CommitAsync(offsets).ConfigureAwait(false);
            return Settle(offsets, Errors.None, null);
        }
        catch (CommitFailedException some) when (some.Partitions.Count > 0 && some.Partitions.Count < offsets.Length)
        {
            return Settle(offsets, Errors.From(some), some);
        }
        catch (Exception failure) when (failure is Sluice.KafkaException or ObjectDisposedException)
        {
            return Settle(offsets, Errors.From(failure), null);
        }
        finally
        {
            _turn.Release();
        }
    }

    private CommittedOffsets Settle(Sluice.TopicPartitionOffset[] offsets, Error ofAll, CommitFailedException? ofSome)
    {
        var results = new List<TopicPartitionOffsetError>();
        foreach (Sluice.TopicPartitionOffset one in offsets)
        {
            Error error = ofSome is null ? ofAll : new Error((ErrorCode)ofSome.Partitions.GetValueOrDefault(one.TopicPartition));
            if (!error.IsError) partitions.OnCommitted(one);
            results.Add(new TopicPartitionOffsetError(one.ToConfluent(), error));
        }
        return new CommittedOffsets(results, ofAll);
    }
}
