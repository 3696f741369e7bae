namespace Sluice.Cli.Engines.Costs;

/// <summary>One item of a monthly bill.</summary>
/// <param name="What">Scripts rely on these names, so they must not change.</param>
/// <param name="AtLeast">The price of what is known.</param>
/// <param name="IsComplete">False if the item may cost more.</param>
/// <param name="Arithmetic">How the amount comes about, and what is missing from it.</param>
internal sealed record BillLine(string What, double AtLeast, bool IsComplete, string Arithmetic);
