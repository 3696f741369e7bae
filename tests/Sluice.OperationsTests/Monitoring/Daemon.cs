using System.Diagnostics;

namespace Sluice.OperationsTests.Monitoring;

/// <summary>A program that runs until it is killed, and appends its output to a file.</summary>
internal sealed class Daemon(string log, params string[] command) : IDisposable
{
    private readonly Process _process = SluiceProgram.Start("sh", null, ["-c", "exec env \"$@\" >>\"$0\" 2>&1", log, .. command]);

    public int Id => _process.Id;

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
