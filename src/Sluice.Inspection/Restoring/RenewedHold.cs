using Sluice.Metadata.Images;
using Sluice.Metadata.Keeping;

namespace Sluice.Inspection.Restoring;

/// <summary>Holds a topic until it is disposed. If the process ends before that, the controller ends the hold.</summary>
internal sealed class RenewedHold : IAsyncDisposable
{
    private readonly RestoreCalls _calls;
    private readonly Uuid _topicId;
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(TopicHolds.LeaseMs / 5));
    private readonly Task _renewing;

    private RenewedHold(RestoreCalls calls, Uuid topicId, HoldScope scope, long token)
    {
        (_calls, _topicId, Token) = (calls, topicId, token);
        _renewing = RenewAsync(scope);
    }

    public long Token { get; }

    public static async Task<RenewedHold> BeginAsync(RestoreCalls calls, Uuid topicId, HoldScope scope) =>
        new(calls, topicId, scope, await calls.HoldAsync(topicId, scope, token: 0));

    public Task AddAsync(HoldScope scope) => _calls.HoldAsync(_topicId, scope, Token);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _renewing;
        await TrySetAsync(HoldScope.None);
    }

    private async Task RenewAsync(HoldScope scope)
    {
        while (await _timer.WaitForNextTickAsync()) await TrySetAsync(scope);
    }

    private async Task TrySetAsync(HoldScope scope)
    {
        try
        {
            await _calls.HoldAsync(_topicId, scope, Token);
        }
        catch (Exception failure) when (failure is KafkaException or RestoreException or OperationCanceledException)
        {
            // The hold lapses then, and a replacement under its token is refused.
        }
    }
}
