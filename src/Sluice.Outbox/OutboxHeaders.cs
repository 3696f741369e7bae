namespace Sluice.Outbox;

/// <summary>The names of the headers that each published event has. Their values are text, and the same in all copies.</summary>
public static class OutboxHeaders
{
    /// <summary>A UUID that no other event has.</summary>
    public const string EventId = "event-id";

    /// <summary>A number that grows, with gaps, from one event of a topic and key to the next. Each outbox has its own numbers.</summary>
    public const string Sequence = "event-sequence";
}
