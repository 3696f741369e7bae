using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Cli.Startup;
using Sluice.Cli.Support;
using Sluice.Server.Lifecycle;
using Sluice.Server.Runtime;
using Sluice.Server.Settings;

namespace Sluice.CliTests.Replay;

/// <summary>
/// A node with real files, ports and threads in the process of the tests. Its code is compiled once for all tests, whereas a process of its
/// own would spend seconds on that. The node has no HTTP listeners, and can't be killed.
/// </summary>
internal sealed class NodeInTest : IDisposable
{
    private readonly ThreadScheduler _scheduler = new(TimeProvider.System);
    private readonly TaskCompletionSource _ended = new();
    private readonly INode _node;

    public NodeInTest(string settingsFile)
    {
        BrokerSettings settings = SettingsLoader.LoadFile(settingsFile, [], Output.Nowhere);
        var silence = new NodeLoggers(NullLogger.Instance, LogLevel.None);
        _node = INode.Open(settings, new(Machine.Disk(settings), Machine.Transport(settings), _scheduler, new SystemRandom(), silence));
        var ready = new TaskCompletionSource();
        _node.Start(ready.SetResult, failure => _ended.TrySetException(failure));
        Task.WhenAny(ready.Task, _ended.Task).Unwrap().WaitAsync(SluiceProgram.Patience).GetAwaiter().GetResult();
    }

    public void ThrowIfFailed()
    {
        if (_ended.Task.Exception is { } failure) throw failure;
    }

    public void Dispose()
    {
        if (!_ended.Task.IsCompleted) _node.Stop(() => _ended.TrySetResult());
        Task.WaitAny([_ended.Task], SluiceProgram.Patience);
        _scheduler.Dispose();
    }
}
