namespace Sluice.Confluent.Admin;

/// <summary>What all calls have in common: the time limit, and the translation of errors.</summary>
internal static class AdminCalls
{
    /// <summary>Runs a call of Sluice's admin client. Without a timeout, that of the client applies.</summary>
    public static async Task<T> CallAsync<T>(
        this Handle handle, TimeSpan? timeout, Func<Sluice.IAdminClient, CancellationToken, Task<T>> call)
    {
        using var limit = new CancellationTokenSource();
        if (timeout is { TotalMilliseconds: >= 0 and <= int.MaxValue } known) limit.CancelAfter(known);
        try
        {
            return await call(handle.Kafka.Admin, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new KafkaException(new Error(ErrorCode.Local_TimedOut, $"The cluster did not respond within {timeout}."));
        }
        catch (Sluice.KafkaException failure)
        {
            throw new KafkaException(Errors.From(failure), failure);
        }
    }

    /// <summary>Waits for a call, and returns why the cluster has refused it. Other failures are thrown.</summary>
    public static async Task<Error> GetErrorAsync(this Task call)
    {
        try
        {
            await call.ConfigureAwait(false);
            return Errors.None;
        }
        catch (Sluice.KafkaException failure) when (failure is not (KafkaTimeoutException or KafkaAuthenticationException))
        {
            return Read(failure.Error);
        }
    }

    public static Error GetError<T>(this AdminResult<T> result) => result.Error is { } error ? Read(error) : Errors.None;

    /// <summary>Returns the error of a call in which some items have failed.</summary>
    public static Error Summarize(string action, IEnumerable<Error> errors) => new(
        ErrorCode.Local_Partial,
        $"Cannot {action}: [{string.Join(", ", errors.Where(static one => one is { IsError: true }).Select(static one => one.Reason))}]");

    /// <summary>Checks a name before the call begins, since applications expect this exception at once.</summary>
    public static string Require(string? name, string of) => name ?? throw new ArgumentException($"The name of a {of} is missing.");

    public static Sluice.TopicPartition Write(TopicPartition partition) => new(Require(partition.Topic, "topic"), partition.Partition);

    public static List<AclOperation>? Read(IReadOnlyList<Sluice.AclOperation>? operations, bool areWanted) =>
        areWanted ? operations?.Select(static one => (AclOperation)one).Where(Enum.IsDefined).ToList() : null;

    /// <summary>Prefers the words of the broker, because applications look for them.</summary>
    private static Error Read(Sluice.Error error) =>
        new(Errors.From(error).Code, string.IsNullOrEmpty(error.BrokerMessage) ? error.Reason : error.BrokerMessage);
}
