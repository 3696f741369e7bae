namespace Sluice.Connections;

/// <summary>A request that was sent and whose response is awaited.</summary>
/// <param name="correlationId">The number that the response must repeat.</param>
/// <param name="deadline">When to give up, as a timestamp of the clock.</param>
/// <param name="continuesInline">
/// True if the thread that has received the response also handles it. No code of the application may wait for such a response.
/// </param>
internal sealed class PendingResponse(int correlationId, long deadline, bool continuesInline)
    : TaskCompletionSource<ResponseFrame>(continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
{
    public int CorrelationId => correlationId;

    public long Deadline => deadline;
}
