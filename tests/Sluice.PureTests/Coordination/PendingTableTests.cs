using Sluice.Coordination.Scheduling;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>The table in which a leader keeps the pending records of a schedule topic's partition.</summary>
public sealed class PendingTableTests
{
    [Fact]
    public void A_table_whose_records_come_and_go_needs_no_more_memory()
    {
        var table = new PendingTable();
        AddAndRemove(0);

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (long origin = 1; origin < 20_000; origin++) AddAndRemove(origin);

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        void AddAndRemove(long origin)
        {
            table.Add(new PendingRecord(origin, origin, DueMs: origin, Bytes: 100), id: 1);
            table.Remove(origin);
        }
    }
}
