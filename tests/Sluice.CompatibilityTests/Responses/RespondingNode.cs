namespace Sluice.CompatibilityTests.Responses;

/// <summary>A fresh node with the settings that Apache Kafka had when its responses were recorded.</summary>
public sealed class RespondingNode : IDisposable
{
    // The records of the rows are years old. On a slow machine, retention would delete them while they are still needed.
    // With eight cores, the default of num.io.threads is Kafka's.
    private readonly NodeProcess _node = NodeProcess.Standalone(
        new NodeProcess { Variables = { ["DOTNET_PROCESSOR_COUNT"] = "8" } }, "log.initial.task.delay.ms=86400000");

    public string Host => "127.0.0.1";

    /// <summary>The port for clients.</summary>
    public int Port => _node.Port;

    /// <summary>The port for controllers.</summary>
    public int ControllerPort => _node.ControllerPort;

    public void Dispose() => _node.Dispose();
}
