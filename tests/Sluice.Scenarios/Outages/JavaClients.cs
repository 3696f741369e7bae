using System.Diagnostics;

namespace Sluice.Scenarios.Outages;

/// <summary>The one JVM that runs the Java clients of all rounds. <c>Clients.java</c> describes the lines that are exchanged.</summary>
internal sealed class JavaClients : IDisposable
{
    private readonly ClientProcesses _processes = new("Outages");
    private readonly Process _process;

    public JavaClients(string settingsFile) =>
        _process = _processes.Start("Java", isJava: true, ["Clients", settingsFile], line => OnLine?.Invoke(line));

    public Action<string>? OnLine { get; set; }

    public void Tell(string line) => _process.StandardInput.WriteLine(line);

    public void Dispose() => _processes.Dispose();
}
