using Samples;

namespace CouponRace;

/// <summary>The load: one race after the other, in which 10,000 users a second claim a coupon. Every twentieth clicks twice.</summary>
internal static class Crowd
{
    private const int Stock = 100_000;
    private const int PerSecond = 10_500;
    private const int Seconds = 20;

    public static async Task RunAsync(Uri server, CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            string coupon = $"sale-{DateTime.Now:MMdd-HHmmss}";
            await new HttpLoad(server, _ => new("PUT", $"/coupons/{coupon}?stock={Stock}")) { PerSecond = 100, Count = 1 }.RunAsync(token);
            var race = new HttpLoad(server, number => new("POST", $"/coupons/{coupon}/claims?user=user-{number - (number / 21)}"))
            {
                PerSecond = PerSecond,
                Count = PerSecond * Seconds,
            };
            await race.RunAsync(token);
        }
    }
}
