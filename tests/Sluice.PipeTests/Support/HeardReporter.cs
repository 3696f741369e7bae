using Sluice.Operations.Reporting;

namespace Sluice.PipeTests.Support;

/// <summary>Keeps what a pipe tells the user. A warning begins with "!".</summary>
internal sealed class HeardReporter : IReporter
{
    public List<string> Lines { get; } = [];

    public void Say(string text) => Lines.Add(text);

    public void Warn(string text) => Lines.Add($"!{text}");

    public IDisposable WaitFor(string what) => throw new NotSupportedException();

    public ILongWork ShowWork(string what, Func<double, string> formatAmount) => throw new NotSupportedException();

    public int Report(CommandFailedException failure) => throw new NotSupportedException();

    public CommandFailedException? Explain(Exception e) => throw new NotSupportedException();
}
