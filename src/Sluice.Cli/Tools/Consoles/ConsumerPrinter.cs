using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Consoles;

/// <summary>
/// Prints what a consumer reads. The consumer commits a batch only after the next one is asked for, and each batch is flushed before that.
/// So no offset is committed whose record has not been written out.
/// </summary>
internal sealed class ConsumerPrinter(
    IConsumer<byte[]?, byte[]?> consumer, IRecordFormatter formatter, OutputBuffer output, Terminal terminal)
{
    private readonly RecordEnds _ends = new(output);

    /// <summary>The number of records after which to end.</summary>
    public required long MaxRecords { get; init; }

    /// <summary>How long to wait for a record.</summary>
    public required TimeSpan Patience { get; init; }

    /// <summary>True if a record that can't be formatted is reported and passed over.</summary>
    public required bool SkipsErrors { get; init; }

    /// <summary>The number of records that were given to the formatter.</summary>
    public long Count { get; private set; }

    /// <summary>Prints until the limit, a pause that is too long, a signal or a failure.</summary>
    /// <returns>The exit code. As in Kafka's tool, only a record that can't be formatted makes it 1.</returns>
    public async Task<int> PrintAllAsync()
    {
        CancellationToken stop = terminal.ListenForStop();
        try
        {
            if (MaxRecords > 0) await PrintBatchesAsync(stop);
        }
        catch (OperationCanceledException)
        {
            if (!stop.IsCancellationRequested) ReportEnd("org.apache.kafka.common.errors.TimeoutException");
        }
        catch (KafkaException e)
        {
            ReportEnd(JavaErrorNames.Explain(e.Error, e.Message));
        }
        catch (IOException)
        {
            terminal.Fail("Unable to write to standard out, closing consumer.");
        }
        catch (FormatException e)
        {
            return terminal.Fail(e.Message);
        }
        return ExitCode.Ok;
    }

    private void ReportEnd(string exception) => terminal.Fail($"Error processing message, terminating consumer process:\n{exception}");

    private async Task PrintBatchesAsync(CancellationToken stop)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop);
        waiting.CancelAfter(Patience);
        var options = new BatchOptions { MaxWait = TimeSpan.Zero };
        await foreach (ConsumeBatch<byte[]?, byte[]?> batch in consumer.ConsumeBatchesAsync(options, waiting.Token))
        {
            // The time that a slow reader of the output takes doesn't count.
            waiting.CancelAfter(Timeout.InfiniteTimeSpan);
            try
            {
                Print(batch);
            }
            catch
            {
                StoreFlushed(batch);
                throw;
            }
            if (Count == MaxRecords)
            {
                StoreFlushed(batch);
                return;
            }
            waiting.CancelAfter(Patience);
        }
    }

    private void Print(ConsumeBatch<byte[]?, byte[]?> batch)
    {
        _ends.Clear();
        try
        {
            for (int i = 0; i < batch.Count && Count < MaxRecords; i++)
            {
                Count++;
                Print(batch[i]);
                _ends.Add();
            }
        }
        finally
        {
            output.Flush();
        }
    }

    private void Print(in ConsumeResult<byte[]?, byte[]?> record)
    {
        try
        {
            formatter.Write(record, output);
        }
        catch (FormatException e)
        {
            string problem = $"{e.Message}\nThe record is at offset {record.Offset} of {record.TopicPartition}.";
            if (!SkipsErrors) throw new FormatException($"{problem} To pass over such records, add --skip-message-on-error.", e);
            terminal.Fail($"Error processing message, skipping this message:\n{problem}");
        }
    }

    /// <summary>Lets the consumer commit that part of its last batch that has gone out.</summary>
    private void StoreFlushed(ConsumeBatch<byte[]?, byte[]?> batch)
    {
        for (int i = 0, count = _ends.CountFlushed(); i < count; i++) consumer.StoreOffset(batch[i]);
    }
}
