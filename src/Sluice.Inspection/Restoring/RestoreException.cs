namespace Sluice.Inspection.Restoring;

/// <summary>A deleted topic can't be restored as it was asked for. The message is for the user.</summary>
internal sealed class RestoreException(string message) : Exception(message);
