namespace Sluice.Scenarios.Schedules;

/// <summary>
/// Records with different keys and the same headers, which is what one run of kcat can send. All have the same id, so a shipment replaces
/// or cancels the earlier records with its keys.
/// </summary>
/// <param name="Keys">The keys.</param>
/// <param name="DueMs">When the records are due, or null if they are cancellations. A record's value is this time.</param>
internal sealed record Shipment(string[] Keys, long? DueMs)
{
    public const string Topic = "later";
    public const string Target = "due";
    public const string Id = "unpaid";

    /// <summary>When the client reported that the cluster has all records. It is null if the outcome is unknown.</summary>
    public long? AcknowledgedMs { get; init; }

    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
