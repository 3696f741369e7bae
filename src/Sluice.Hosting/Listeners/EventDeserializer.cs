namespace Sluice.Hosting.Listeners;

/// <summary>Reads the key or the value of a record as the handler for its type wants it.</summary>
internal sealed class EventDeserializer(EventTable table, MessageComponentType component) : IDeserializer<object?>
{
    /// <summary>The deserializers that do the work.</summary>
    public IEnumerable<object> All => table.Routes.Select(route => route.GetDeserializer(component));

    public object? Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
    {
        Headers headers = context.Headers ?? Headers.Empty;
        if (table.Find(headers) is { } route) return route.Deserialize(data, isNull, context);
        return component == MessageComponentType.Key ? null : throw table.Refuse(headers);
    }
}
