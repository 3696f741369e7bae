namespace Sluice.Scenarios.Chaos;

/// <summary>Waits for what the cluster must do by itself.</summary>
internal static class Patience
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Asks again and again until the condition holds. If it takes too long, the cluster is stuck.</summary>
    public static void WaitUntil(string what, Func<bool> condition)
    {
        if (!Until.Holds(condition, Limit)) throw new ViolationException($"{Limit.TotalSeconds} s were not enough until {what}");
    }
}
