using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.TestKit;

namespace Sluice.Load.Loops;

/// <summary>
/// Runs <c>Producers.java</c>, from when it is first needed. All servers and cells share the JVM, so it is equally warm for them. An error
/// ends it, and the next run starts another. It also ends when its input does, so it does not outlive the tool.
/// </summary>
internal sealed class JavaProducers : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private Process? _process;
    private bool _isOpen;

    public double CpuSeconds => _process is null ? 0 : CpuClock.Seconds(_process.Id);

    public double CompilingSeconds => _process is null ? 0 : JavaCompilers.Seconds(_process.Id);

    /// <summary>Creates a producer for each partition, and waits until they know the topic.</summary>
    public void Open(string address, string topic, int partitions, int recordBytes, int batchRecords)
    {
        Close();
        _process ??= Start();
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
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
        _isOpen = false;
    }

    // The serial collector takes the least from the cores that the server needs too. Compiler threads that end would take their time along.
    private static Process Start()
    {
        if (ApacheKafka.Missing is { } reason) throw new NotSupportedException(reason);
        string[] arguments =
        [
            "-XX:+UseSerialGC", "-Xms512m", "-Xmx512m", "-XX:+AlwaysPreTouch", "-XX:-UseDynamicNumberOfCompilerThreads", "-XX:-UsePerfData",
            "-cp", Path.Combine(ApacheKafka.Libraries, "*"), Path.Combine(AppContext.BaseDirectory, "Loops", "Producers.java"),
        ];
        return Process.Start(new ProcessStartInfo("java", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    }

    private void Ask(string command)
    {
        try
        {
            _process!.StandardInput.WriteLine(command);
            string? answer = _process.StandardOutput.ReadLineAsync().WaitAsync(Patience).GetAwaiter().GetResult();
            if (answer != "ok") throw new InvalidOperationException($"the producer: {answer ?? "Java has ended. Is it a JDK?"}");
        }
        catch
        {
            Dispose();
            throw;
        }
    }
}
