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

    [Fact]
    public void A_table_that_keeps_only_its_first_records_gives_back_the_room_of_the_others()
    {
        var table = new PendingTable();
        Fill(from: 0);

        Assert.Equal((1, 1), table.KeepFirst(2));

        long before = GC.GetAllocatedBytesForCurrentThread();
        Fill(from: 2);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 50_000, long.MaxValue);

        void Fill(long from)
        {
            for (long origin = from; origin < 2_000; origin++)
                table.Add(new PendingRecord(origin, origin, DueMs: origin, Bytes: 100), id: 0);
        }
    }
}
