using System.Diagnostics;
using System.Runtime.InteropServices;
using Sluice.Storage.Checkpoints;
using Sluice.TestKit;
using Sluice.Tests.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Cli;

/// <summary>Does to a real node what a console does: it runs the routine for control events in a new thread of that process.</summary>
public sealed partial class WindowsStopTests
{
    private const int CtrlC = 0, CtrlBreak = 1, Close = 2, Shutdown = 6;

    [Theory]
    [InlineData(CtrlC)]
    [InlineData(CtrlBreak)]
    [InlineData(Close)]
    [InlineData(Shutdown)]
    public async Task A_node_stops_in_order(int control)
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "Only Windows has control events.");
        using var data = new TemporaryFolder();
        using Process node = SluiceProgram.Start(
            SluiceProgram.Path, null, "up", "--data", data.Path, "--port", "0", "--override", "sluice.console.listeners=");
        try
        {
            while (await node.StandardOutput.ReadLineAsync() is { } line && !line.Contains(" ready in ", StringComparison.Ordinal))
            {
            }

            nint routine = NativeLibrary.GetExport(NativeLibrary.Load("kernel32"), "CtrlRoutine");
            nint thread = CreateRemoteThread(node.Handle, 0, 0, routine, control, 0, 0);
            Assert.Equal(0, WaitForSingleObject(thread, (int)SluiceProgram.Patience.TotalMilliseconds));

            // After the last two events, Windows ends the process as soon as the routine has returned.
            if (control is CtrlC or CtrlBreak) await node.WaitForExitAsync().WaitAsync(SluiceProgram.Patience);
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync();
        }

        Assert.True(File.Exists(Path.Combine(data.Path, CleanShutdownFile.Name)));
    }

    [LibraryImport("kernel32")]
    private static partial nint CreateRemoteThread(nint process, nint security, nint stack, nint start, nint argument, int flags, nint id);

    [LibraryImport("kernel32")]
    private static partial int WaitForSingleObject(nint handle, int timeoutMs);
}
