namespace Sluice.Load.Cells;

/// <summary>What a <see cref="ClosedLoopCell"/> reports about the disk, as its additional result.</summary>
internal enum DiskFigure
{
    None,

    /// <summary>The time of one flush without a server, which is part of the floor for an awaited record.</summary>
    FlushTime,

    /// <summary>The rate at which the disk writes without a server.</summary>
    WriteRate,

    /// <summary>How many requests share a flush. It needs <see cref="Cell.HasSlowFlushes"/>, which counts the flushes.</summary>
    RequestsPerFlush,
}
