using System.Diagnostics;
using Xunit.Sdk;

namespace Sluice.SampleTests;

/// <summary>Repeats assertions until they hold, because listeners need time to catch up.</summary>
internal static class Eventually
{
    /// <summary>Ends tests that hang. A campaign is less patient than CI, because somebody waits for what it finds.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(SampleCampaign.IsWanted ? 2 : 10);

    public static async Task<T> GetAsync<T>(Func<Task<T>> attempt)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            TimeSpan before = watch.Elapsed;
            try
            {
                return await attempt();
            }
            catch (XunitException) when (watch.Elapsed < Patience)
            {
                // Most of the time belongs to the processes that have to catch up.
                await Task.Delay(TimeSpan.FromMilliseconds(50) + (2 * (watch.Elapsed - before)));
            }
        }
    }

    public static Task HoldsAsync(Func<bool> condition, string failure) =>
        GetAsync(() => condition() ? Task.FromResult(true) : throw new XunitException(failure));
}
