using System.Diagnostics;
using Samples;
using Sluice;

namespace CouponRace;

/// <summary>Compares the claims in the log with the rows in the database, for the coupons that the page shows.</summary>
internal sealed class Check(KafkaClient kafka, CouponStore store)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public async Task<Verdict> RunAsync(CancellationToken token)
    {
        List<Coupon> coupons = await store.ListLatestAsync();
        Dictionary<string, HashSet<string>> users = coupons.ToDictionary(static coupon => coupon.Id, static _ => new HashSet<string>());
        await foreach (ConsumeResult<string, Claim> claim in kafka.ReadLogAsync<Claim>(Claim.Topic, token))
            users.GetValueOrDefault(claim.Value!.Coupon)?.Add(claim.Value.User);

        int decided = 0, allWinners = 0;
        foreach (Coupon coupon in coupons)
        {
            List<Decision> decisions = await WaitForDecisionsAsync(coupon.Id, users[coupon.Id], token);
            int missing = users[coupon.Id].Count - decisions.Count, winners = decisions.Count(static decision => decision.Won);
            if (missing > 0) return new Verdict(false, $"{missing:N0} claims for {coupon.Id} are in the log, but not in the database.");
            if (winners > coupon.Stock || winners < coupon.Taken)
                return new Verdict(false, $"{coupon.Id} has {winners:N0} winners, with {coupon.Taken:N0} of {coupon.Stock:N0} taken.");
            decided += decisions.Count;
            allWinners += winners;
        }
        return new Verdict(
            true, $"Each of the {decided:N0} claims for these coupons has one decision. {allWinners:N0} have won, and not one too many.");
    }

    /// <summary>The listener may not have reached the newest claims yet.</summary>
    private async Task<List<Decision>> WaitForDecisionsAsync(string coupon, HashSet<string> users, CancellationToken token)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            List<Decision> decisions = await store.FindDecisionsAsync(coupon, users);
            if (decisions.Count == users.Count || watch.Elapsed > Patience) return decisions;
            await Task.Delay(TimeSpan.FromSeconds(1), token);
        }
    }
}
