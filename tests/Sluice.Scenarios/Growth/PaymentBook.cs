using System.Collections.Concurrent;

namespace Sluice.Scenarios.Growth;

/// <summary>What the producer and the consumer of one library were told. For any thread.</summary>
internal sealed class PaymentBook(string library)
{
    private readonly ConcurrentDictionary<string, bool> _read = [];

    public string Library => library;

    public ConcurrentQueue<string> Acknowledged { get; } = [];

    public ConcurrentQueue<string> Failures { get; } = [];

    public void OnRead(string record) => _read[record] = true;

    public bool HasRead(string record) => _read.ContainsKey(record);
}
