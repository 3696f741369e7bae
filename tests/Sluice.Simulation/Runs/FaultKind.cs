namespace Sluice.Simulation.Runs;

/// <summary>The kinds of faults that a run counts.</summary>
internal enum FaultKind
{
    Kill,
    PowerCut,
    OrderlyStop,
    DiskError,
    FullDisk,
    DiskStall,
    HungDisk,
    FailedDirectory,
    ForeignFolder,
    LostFile,
    ShortenedFile,
    ChangedBit,
    EmptyDisk,
    Pause,
    SlowThreads,
    ClockJump,
    ConnectionDrop,
    HalfOpenConnections,
    StalledConnections,
    ConnectionStorm,
    CutLink,
    SlowLink,
    Eviction,
}
