namespace Sluice.Scenarios.Rig;

/// <summary>A transactional producer. Each transaction writes its number, from the first on, to all partitions of a topic.</summary>
internal sealed record TransactionPlan(string Id, string Topic, int Partitions, int First, int PauseMs, Action<int> OnCommit)
{
    public IEnumerable<PlannedRecord> RecordsOf(int number) =>
        Enumerable.Range(0, Partitions).Select(partition => new PlannedRecord(number, Id, new(Topic, partition)));
}
