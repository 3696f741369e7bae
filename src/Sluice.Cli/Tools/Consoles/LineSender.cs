using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Consoles;

/// <summary>Sends the lines of standard input. A record that fails is reported, and ends the command only if it was waited for.</summary>
/// <param name="producer">The producer.</param>
/// <param name="parser">Makes the records.</param>
/// <param name="terminal">Has the input.</param>
/// <param name="waitsForEach">True if a line is sent only when the one before it has arrived.</param>
internal sealed class LineSender(
    IProducer<ReadOnlyMemory<byte>?, ReadOnlyMemory<byte>?> producer, LineParser parser, Terminal terminal, bool waitsForEach)
{
    private long _failures;

    /// <summary>Ends when the outcome of all lines that were read is known, even after Ctrl-C or a malformed line.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> SendAllAsync()
    {
        try
        {
            return await ReadAndSendAsync(terminal.ListenForStop());
        }
        finally
        {
            await producer.FlushAsync();
        }
    }

    private async Task<int> ReadAndSendAsync(CancellationToken stop)
    {
        var lines = new LineReader(terminal.Input) { BreaksAtReturn = true };
        DeliveryHandler onDelivery = OnDelivery;
        Prompt();
        while (await lines.FillAsync(stop))
        {
            while (lines.TryRead(out ReadOnlyMemory<byte> line))
            {
                ProducerRecord<ReadOnlyMemory<byte>?, ReadOnlyMemory<byte>?> record = parser.Parse(line, lines.LineNumber);
                try
                {
                    await producer.EnqueueAsync(record, onDelivery, record.Topic, CancellationToken.None);
                }
                catch (KafkaException e)
                {
                    Report(record.Topic, e.Error);

                    // Without a broker, each of the other lines would wait as long again.
                    if (stop.IsCancellationRequested) return terminal.Fail($"The lines after line {lines.LineNumber} were not sent.");
                }
                if (waitsForEach) await producer.FlushAsync(CancellationToken.None);
                if (waitsForEach && Interlocked.Read(ref _failures) > 0) return ExitCode.Failed;
                Prompt();
            }
        }
        return ExitCode.Ok;
    }

    private void Prompt()
    {
        if (terminal is { IsInputInteractive: true, IsOutInteractive: true }) terminal.Out.Write('>');
    }

    private void OnDelivery(in DeliveryReport report, object? topic)
    {
        if (!report.Succeeded) Report((string)topic!, report.Error!);
    }

    private void Report(string topic, Error error)
    {
        Interlocked.Increment(ref _failures);
        terminal.Fail($"Error when sending message to topic {topic} with error:\n{JavaExceptions.Format(error.Code, error.Reason)}");
    }
}
