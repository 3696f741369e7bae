using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Keeps the messages of all levels, for a part that runs without a host.</summary>
internal sealed class LogLines : ILogger
{
    public ConcurrentQueue<string> All { get; } = [];

    public ILoggerFactory Factory => Stub.Of<ILoggerFactory>((_, _) => this);

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
        All.Enqueue(formatter(state, exception));
}
