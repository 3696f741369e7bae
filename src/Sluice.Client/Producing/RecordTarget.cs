namespace Sluice.Producing;

/// <summary>Where a record goes, and who gets its outcome.</summary>
internal readonly record struct RecordTarget(string Topic, int? Partition, DeliveryHandler? OnDelivery, object? State);
