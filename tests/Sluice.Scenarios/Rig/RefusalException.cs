namespace Sluice.Scenarios.Rig;

/// <summary>A campaign does not start, because an option is wrong or the machine lacks something.</summary>
internal sealed class RefusalException(string message) : Exception(message);
