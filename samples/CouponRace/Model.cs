namespace CouponRace;

/// <summary>A kind of coupon: how many there were, how many are taken, and how many users have claimed one.</summary>
internal sealed record Coupon(string Id, int Stock, int Taken, int Claims);

/// <summary>A user wants a coupon. The key of the record is the user.</summary>
internal sealed record Claim(string Coupon, string User)
{
    public const string Topic = "coupon-requests";
}

/// <summary>What has become of a claim. It may be published several times, and is the same each time.</summary>
internal sealed record Decision(string Coupon, string User, bool Won)
{
    public const string Topic = "coupon-results";
}
