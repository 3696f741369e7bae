namespace Sluice.Testing;

/// <summary>Waits in real time for something that happens in a cluster.</summary>
internal static class Waiting
{
    /// <summary>How long to wait if the test gives no timeout.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>Repeats a check until it returns null. Any other result says what is still missing.</summary>
    /// <exception cref="TimeoutException">The time is over. The message is the last result.</exception>
    public static async Task RepeatAsync(Func<Task<string?>> check, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (await check().ConfigureAwait(false) is { } missing)
        {
            if (TimeProvider.System.GetElapsedTime(start) > (timeout ?? Patience)) throw new TimeoutException(missing);
            await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }
}
