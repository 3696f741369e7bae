using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Sluice.StreamsTests.State;

/// <summary>Collects the warnings of a log.</summary>
internal sealed class Warnings : ConcurrentQueue<string>, ILogger
{
    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Enqueue(formatter(state, exception));
    }
}
