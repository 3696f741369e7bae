namespace Sluice.Hosting.Listeners;

/// <summary>Knows how deserializers say that bytes are wrong. Ask only about failures that are not retriable.</summary>
internal static class BadRecords
{
    /// <summary>Returns true for the exceptions of parsers, also inside of others.</summary>
    public static bool AreCauseOf(Exception? failure) => failure is not null
        && (failure is KafkaException or FormatException or InvalidDataException or EndOfStreamException or ArgumentException
                or IndexOutOfRangeException or OverflowException or InvalidCastException
            || IsOfParser(failure.GetType())
            || AreCauseOf(failure.InnerException));

    /// <summary>Returns true for Sluice's own deserializers, which mark every failure that passes as retriable.</summary>
    public static bool AreOnlyCauseIn(object deserializer) => deserializer is EventDeserializer events
        ? events.All.All(AreOnlyCauseIn)
        : deserializer.GetType().Assembly.GetName().Name?.StartsWith("Sluice.Client", StringComparison.Ordinal) == true;

    /// <summary>It goes by names, because this package depends on none of these libraries.</summary>
    private static bool IsOfParser(Type? type) => type is not null
        && (type.Name is "JsonException" or "XmlException" or "SerializationException" or "AvroException" or "ProtoException"
                or "InvalidProtocolBufferException" or "MessagePackSerializationException"
            || IsOfParser(type.BaseType));
}
