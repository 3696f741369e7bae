namespace Sluice.Streams.Tasks;

/// <summary>Why a step has left a record out.</summary>
internal enum DropReason
{
    /// <summary>At least one of its windows had closed.</summary>
    Late,
    NoKey,
    NoValue,
}
