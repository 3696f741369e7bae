namespace Sluice.Cli.Engines.Costs;

/// <summary>A mistake that costs money.</summary>
/// <param name="Kind">A word for scripts, which must not change.</param>
/// <param name="Monthly">What correcting only this mistake would save.</param>
/// <param name="Cause">What was observed, and what the amount assumes.</param>
/// <param name="Remedy">What to do.</param>
internal sealed record Saving(string Kind, double Monthly, string Cause, string Remedy)
{
    public string Describe(Prices prices) => $"About {prices.Format(Monthly)} a month can be saved. {Cause}";
}
