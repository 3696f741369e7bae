namespace Sluice.Storage.Logs;

/// <summary>A file or directory that was renamed and is deleted later, when its readers have had time to finish.</summary>
/// <param name="Path">The new path.</param>
/// <param name="IsDirectory">True for the directory of a replica.</param>
/// <param name="DelayMs">How long to wait before it is deleted.</param>
public readonly record struct PendingDeletion(string Path, bool IsDirectory, long DelayMs)
{
    /// <summary>The log directory to which the replica was moved. The old folder stays if that fails meanwhile.</summary>
    public LogDirectory? MovedTo { get; init; }
}
