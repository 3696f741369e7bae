namespace Sluice.Scenarios.Chaos;

/// <summary>The cluster has broken a promise.</summary>
internal sealed class ViolationException(string message) : Exception(message);
