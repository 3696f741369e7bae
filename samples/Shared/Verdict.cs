namespace Samples;

/// <summary>Whether a sample has kept its promises, and a sentence that says what was compared or what is wrong.</summary>
public sealed record Verdict(bool Holds, string Text);
