using System.Runtime.InteropServices;

namespace Sluice.Cli.Support.Terminals;

/// <summary>
/// Turns SIGTERM, SIGINT (Ctrl-C) and SIGHUP (the terminal was closed) into one orderly stop of the node. Tools such as <c>timeout</c> send
/// a signal to a process and then to its whole group, so repeated signals must not cut the stop short. Only a person who presses Ctrl-C
/// again later wants to leave at once; the next start then recovers the logs as after a crash.
/// </summary>
/// <param name="time">The clock that tells whether Ctrl-C was pressed again.</param>
/// <param name="leaveAtOnce">Ends the process with an exit code.</param>
internal sealed class StopSignals(TimeProvider time, Action<int> leaveAtOnce)
{
    /// <summary>SIGINT that arrives within this time after the first signal belongs to the same key press.</summary>
    public static readonly TimeSpan SamePress = TimeSpan.FromSeconds(1);

    /// <summary>SIGXFSZ, for which .NET has no name.</summary>
    private const int FileSizeExceeded = 25;

    private readonly Lock _gate = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private Action? _stop;
    private long _firstAt;
    private volatile bool _ignoresCtrlC;

    /// <summary>The number of the first signal, or 0 if there was none.</summary>
    public int Signal { get; private set; }

    /// <summary>Handles the signals of this process from now on until it ends.</summary>
    /// <param name="beforeLeaving">Runs when Ctrl-C is pressed again, just before the process ends.</param>
    public static StopSignals Listen(Action? beforeLeaving = null)
    {
        var signals = new StopSignals(TimeProvider.System, code =>
        {
            beforeLeaving?.Invoke();
            Environment.Exit(code);
        });
        signals.Register(PosixSignal.SIGINT, signals.OnSignal);
        if (OperatingSystem.IsWindows())
        {
            // These are .NET's names for Ctrl-Break, the closing of the window, and the shutdown of the machine.
            signals.Register(PosixSignal.SIGQUIT, signals.OnSignal);
            signals.Register(PosixSignal.SIGHUP, signals.OnLastSignal);
            signals.Register(PosixSignal.SIGTERM, signals.OnLastSignal);
            return signals;
        }

        signals.Register(PosixSignal.SIGTERM, signals.OnSignal);
        signals.Register(PosixSignal.SIGHUP, signals.OnSignal);

        // A JVM prints its threads when it gets SIGQUIT, and operators of Kafka rely on it. At least it must not end the node.
        signals.Register(PosixSignal.SIGQUIT, _ => { });

        // Without this, a write beyond the limit for files (ulimit -f) ends the process without a word. With it, the write fails.
        signals.Register((PosixSignal)FileSizeExceeded, _ => { });
        return signals;
    }

    /// <summary>Sets what the first signal does. It runs at once if that signal has already come, and must return quickly.</summary>
    public void OnStop(Action stop)
    {
        lock (_gate)
        {
            _stop = stop;
            if (Signal == 0) return;
        }

        stop();
    }

    /// <summary>
    /// Treats the end of a pipe like SIGTERM, so that this process ends with its parent, however that ends. Ctrl-C is left to the parent,
    /// which gets it too and still needs the node while it stops.
    /// </summary>
    public void StopAtEndOf(Stream input)
    {
        _ignoresCtrlC = true;
        new Thread(WaitForEnd) { IsBackground = true, Name = "until-eof" }.Start();

        void WaitForEnd()
        {
            try
            {
                input.CopyTo(Stream.Null);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // An input that can't be read has ended too.
            }
            OnSignal(PosixSignal.SIGTERM);
        }
    }

    /// <summary>Handles one signal. The runtime calls this on a thread of its own.</summary>
    public void OnSignal(PosixSignal signal)
    {
        if (signal == PosixSignal.SIGINT && _ignoresCtrlC) return;
        int number = signal switch { PosixSignal.SIGHUP => 1, PosixSignal.SIGINT => 2, _ => 15 };
        Action? stop = null;
        bool isPressedAgain = false;
        lock (_gate)
        {
            if (Signal == 0)
            {
                Signal = number;
                _firstAt = time.GetTimestamp();
                stop = _stop;
            }
            else
            {
                isPressedAgain = signal == PosixSignal.SIGINT && time.GetElapsedTime(_firstAt) >= SamePress;
            }
        }

        stop?.Invoke();
        if (isPressedAgain) leaveAtOnce(ExitCode.Signalled + number);
    }

    /// <summary>Windows ends the process as soon as this returns, and else after some seconds. So the stop itself has to end it.</summary>
    private void OnLastSignal(PosixSignal signal)
    {
        OnSignal(signal);
        Thread.Sleep(Timeout.Infinite);
    }

    private void Register(PosixSignal signal, Action<PosixSignal> handle)
    {
        _registrations.Add(PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            handle(context.Signal);
        }));
    }
}
