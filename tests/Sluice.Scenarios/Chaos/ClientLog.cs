using System.Globalization;
using Confluent.Kafka;

namespace Sluice.Scenarios.Chaos;

/// <summary>Writes what librdkafka says into a file, with the time.</summary>
internal sealed class ClientLog(string file) : IDisposable
{
    private readonly StreamWriter _writer = new(file) { AutoFlush = true };

    public void Add(LogMessage line)
    {
        string time = DateTime.UtcNow.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
        lock (_writer) _writer.WriteLine($"{time} {line.Name} {line.Message}");
    }

    public void Dispose() => _writer.Dispose();
}
