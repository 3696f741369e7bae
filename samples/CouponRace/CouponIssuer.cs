using Sluice;
using Sluice.Hosting;

namespace CouponRace;

/// <summary>Decides the claims in the log, and publishes the decisions.</summary>
internal sealed class CouponIssuer(CouponStore store, IProducer<string, Decision> results)
{
    /// <summary>If this throws, or the process is killed before the offsets are committed, the same claims come again.</summary>
    [KafkaListener(Claim.Topic, GroupId = "coupon-issuer")]
    public async Task OnClaimsAsync(IReadOnlyList<Claim> claims, CancellationToken token)
    {
        List<Decision> decisions = await store.DecideAsync(claims, token);
        await results.ProduceAllAsync(
            decisions.Select(static decision => new ProducerRecord<string, Decision>(Decision.Topic, decision.User, decision)), token);
    }
}
