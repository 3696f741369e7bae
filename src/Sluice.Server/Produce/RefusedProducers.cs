namespace Sluice.Server.Produce;

/// <summary>Why a broker lets new producers wait, in sentences for its log and for <c>cluster health</c>.</summary>
internal sealed record RefusedProducers(string Cause, string Effect, string Remedy)
{
    public const string Kind = "producers-refused";

    private const string Full = "The memory for the states of idempotent producers is full";
    private const string AllWait = "New producers of all applications may have to wait. Known producers go on.";
    private const string MoreMemory = "lower producer.id.expiration.ms, or give the brokers more memory.";

    /// <summary>The memory was filled before the broker started, or by producers that write to other leaders.</summary>
    public static RefusedProducers WithoutCulprit { get; } =
        new($"{Full}.", AllWait, $"Look for an application that creates a producer for each record, {MoreMemory}");

    /// <param name="culprit">A clause that names the application with the most producers.</param>
    /// <param name="othersWait">True if other applications were refused too.</param>
    public static RefusedProducers Because(string culprit, bool othersWait) => new(
        $"{Full}, and {culprit}.",
        othersWait ? AllWait : "New producers of this application must wait. Known producers and other applications go on.",
        $"Let the application reuse its producers, {MoreMemory}");
}
