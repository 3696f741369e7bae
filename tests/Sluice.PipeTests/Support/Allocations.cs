namespace Sluice.PipeTests.Support;

/// <summary>Measures what hot paths allocate.</summary>
internal static class Allocations
{
    public static long Of(Action work)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
