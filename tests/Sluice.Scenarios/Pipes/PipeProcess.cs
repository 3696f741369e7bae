namespace Sluice.Scenarios.Pipes;

/// <summary>A process of <c>sluice pipe</c>, which is started again as a service manager would.</summary>
internal sealed class PipeProcess : ChildProcess
{
    private const int CannotReach = 5;

    private static readonly string[] SignsOfWork = ["Moved ", "Copying ", "Following ", "Another process runs "];

    private volatile bool _hasBegun;

    public PipeProcess(params string[] command)
        : base(command) => OnLine = line => _hasBegun |= SignsOfWork.Any(sign => line.StartsWith(sign, StringComparison.Ordinal));

    /// <summary>Throws if the pipe has ended by itself. It may do that only at its start, when one side is away.</summary>
    public void KeepRunning()
    {
        if (IsRunning) return;
        if (HasFailed)
        {
            Process.WaitForExit();
            if (_hasBegun || Process.ExitCode != CannotReach) ThrowIfFailed();
        }
        _hasBegun = false;
        Start();
    }
}
