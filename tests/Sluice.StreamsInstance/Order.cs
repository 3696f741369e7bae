namespace Sluice.StreamsInstance;

/// <summary>An order, or its payment. The key of both is the number. One with a negative number only moves stream time.</summary>
public sealed record Order(int Number, string Customer, long Amount, DateTimeOffset Time);
