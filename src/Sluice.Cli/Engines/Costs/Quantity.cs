namespace Sluice.Cli.Engines.Costs;

/// <summary>How much of something is used.</summary>
/// <param name="Known">What is certain.</param>
/// <param name="Gap">Why it may be more, or null if that is all.</param>
internal readonly record struct Quantity(double Known, string? Gap = null)
{
    public Quantity Plus(double more) => this with { Known = Known + more };

    public Quantity Times(double factor) => this with { Known = Known * factor };
}
