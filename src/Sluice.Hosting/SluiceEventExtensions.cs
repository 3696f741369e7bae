using Sluice.Hosting.Listeners;

namespace Sluice;

/// <summary>Sends events with the name of their type, by which <see cref="Hosting.EventHandlers"/> finds their handler.</summary>
public static class SluiceEventExtensions
{
    /// <summary>Sends an event with the header <c>event-type</c>, and waits until the cluster has it.</summary>
    /// <param name="headers">Further headers. They are not changed.</param>
    public static ValueTask<DeliveryResult> ProduceEventAsync<TEvent>(
        this KafkaClient client,
        string topic,
        string? key,
        TEvent value,
        Headers? headers = null,
        CancellationToken cancellationToken = default)
        where TEvent : notnull
    {
        ArgumentNullException.ThrowIfNull(client);
        return client.ProduceAsync(topic, key, value, new Headers(headers ?? Headers.Empty).AddEventType(value), cancellationToken);
    }

    /// <summary>Sets the header <c>event-type</c> to the name of an event's own type, for a producer or an outbox.</summary>
    public static Headers AddEventType(this Headers headers, object value)
    {
        ArgumentNullException.ThrowIfNull(headers);
        ArgumentNullException.ThrowIfNull(value);
        headers.Remove(EventNames.Header);
        return headers.Add(EventNames.Header, EventNames.Of(value.GetType()));
    }
}
