namespace Sluice;

/// <summary>What went wrong, for programs and for people.</summary>
/// <param name="Code">The code of the protocol. Errors of the client itself have the code that comes closest.</param>
/// <param name="Id">An identifier that doesn't change, such as SLU1001, to search for in logs and issues.</param>
/// <param name="Reason">What happened, to which topic, partition or setting, and what to do.</param>
/// <param name="IsRetriable">True if the same call may succeed later.</param>
/// <param name="IsFatal">True if the producer or consumer can't be used any more.</param>
public sealed record Error(ErrorCode Code, string Id, string Reason, bool IsRetriable = false, bool IsFatal = false)
{
    /// <summary>The broker's own words, if it has refused a call of <see cref="IAdminClient"/> and has said why.</summary>
    public string? BrokerMessage { get; init; }
}
