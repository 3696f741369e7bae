namespace Sluice.Connections;

/// <summary>A request that was sent and whose response is awaited.</summary>
/// <param name="correlationId">The number that the response must repeat.</param>
/// <param name="deadline">When to give up, as a timestamp of the clock.</param>
internal sealed class PendingResponse(int correlationId, long deadline) : Promise<ResponseFrame>
{
    public int CorrelationId => correlationId;

    public long Deadline => deadline;
}
