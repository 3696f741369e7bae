namespace Sluice.Load.Loops;

/// <summary>Gives commands to <c>Producers.java</c>. An error ends that program, and the next run starts another.</summary>
internal sealed class JavaProducers : IDisposable
{
    private readonly JavaProgram _program = new("Producers.java", heapMiB: 512);
    private bool _isOpen;

    public double CpuSeconds => _program.CpuSeconds;

    public double CompilingSeconds => _program.CompilingSeconds;

    /// <summary>Creates a producer for each partition, and waits until they know the topic.</summary>
    public void Open(string address, string topic, int partitions, int recordBytes, int batchRecords)
    {
        Close();
        Ask($"open {address} {topic} {partitions} {recordBytes} {batchRecords}");
        _isOpen = true;
    }

    /// <summary>Lets each producer send so many records, and waits until all are acknowledged.</summary>
    public void Send(int records) => Ask($"send {records}");

    public void Close()
    {
        if (_isOpen) Ask("close");
        _isOpen = false;
    }

    public void Dispose()
    {
        _program.Dispose();
        _isOpen = false;
    }

    private void Ask(string command)
    {
        try
        {
            _program.Ask(command);
        }
        catch
        {
            Dispose();
            throw;
        }
    }
}
