using System.Runtime.InteropServices;

namespace Sluice.Scenarios;

/// <summary>Runs actions in their order on SIGINT or SIGTERM, so that an interrupted campaign leaves no processes running.</summary>
internal sealed class SignalCleanup(params Action[] actions) : IDisposable
{
    private readonly PosixSignalRegistration _onInterrupt = Register(PosixSignal.SIGINT, actions);
    private readonly PosixSignalRegistration _onTerminate = Register(PosixSignal.SIGTERM, actions);

    public void Dispose()
    {
        _onInterrupt.Dispose();
        _onTerminate.Dispose();
    }

    private static PosixSignalRegistration Register(PosixSignal signal, Action[] actions) =>
        PosixSignalRegistration.Create(signal, _ => Array.ForEach(actions, static action => action()));
}
