namespace Sluice.Load.Measuring;

/// <summary>What a workload itself measures. <see cref="Meter"/> measures the rest.</summary>
internal sealed record Sample
{
    /// <summary>The duration in seconds.</summary>
    public required double Seconds { get; init; }

    /// <summary>The number of requests, records or connections, as the cell counts.</summary>
    public required double Count { get; init; }

    /// <summary>The size of all sent or received batches.</summary>
    public double Bytes { get; init; }

    /// <summary>The latencies in microseconds, or null if they don't matter.</summary>
    public LatencyHistogram? Latencies { get; init; }

    /// <summary>The cost, for cells that don't measure the CPU seconds of the whole run.</summary>
    public double? Cost { get; init; }

    /// <summary>An additional result, which is named by <see cref="Cells.Cell.AlsoUnit"/>.</summary>
    public double Also { get; init; } = double.NaN;

    /// <summary>The CPU seconds of other programs that sent the load.</summary>
    public double LoadSeconds { get; init; }

    /// <summary>True if the latencies include a time in which the machine stood still.</summary>
    public bool WasPaused { get; init; }

    /// <summary>The resources that the server used, if it ended before the run did.</summary>
    public ServerReading? Server { get; init; }
}
