namespace Sluice.Scenarios.ExactlyOnce;

/// <summary>What can happen to a stage while it has a transaction open.</summary>
internal enum PipelineFault
{
    KillTransactionCoordinator,
    KillGroupCoordinator,
    KillLeader,
    KillController,

    /// <summary>The next process has the same transactional id, and so it aborts the transaction.</summary>
    KillCopier,

    /// <summary>The next process has another transactional id, so the transaction must time out.</summary>
    KillCopierForGood,

    /// <summary>The copier may lose its partitions and its transaction before it continues.</summary>
    PauseCopier,

    /// <summary>The copier continues after another process has been started with its transactional id.</summary>
    PauseAndReplaceCopier,
}
