namespace Sluice.Server.Tiering;

/// <summary>What a node uses the store for. The metrics count each kind.</summary>
internal enum RemoteWork
{
    List,
    Copy,
    Fetch,
    Delete,
    BuildAuxState,
}
