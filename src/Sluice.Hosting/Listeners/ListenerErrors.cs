namespace Sluice.Hosting.Listeners;

/// <summary>The failures of attempts for which the handler has no exception of its own.</summary>
internal static class ListenerErrors
{
    public const string GivenUpId = "SLU5002";

    public static KafkaException Refused() => new(new Error(ErrorCode.InvalidRecord, "SLU5001", "The handler has called Nack."));

    public static KafkaException GivenUp(string reason) => new(new Error(ErrorCode.InvalidRecord, GivenUpId, reason));

    public static TimeoutException TimedOut(TimeSpan limit, Exception cause) =>
        new($"The handler took longer than its HandlerTimeout of {limit}.", cause);

    /// <summary>The consumer's own message gives advice for loops, which doesn't apply to a listener.</summary>
    public static DeserializationException Undecodable(DeserializationException failure)
    {
        string part = failure.Component == MessageComponentType.Key ? "key" : "value";
        string reason = $"The {part} of {failure.Position} can't be read: {failure.InnerException!.Message}";
        return new DeserializationException(failure.Error with { Reason = reason }, failure.InnerException)
        {
            Position = failure.Position,
            Record = failure.Record,
            Component = failure.Component,
        };
    }
}
