namespace Sluice.Cli.Commands.Framework;

/// <summary>An example in a help text. A test parses the part of each line that begins with <c>sluice</c>.</summary>
/// <param name="Purpose">What it does, in a few words that begin with a verb, such as "Read the last ten records".</param>
/// <param name="Line">What to type into a shell.</param>
internal sealed record Example(string Purpose, string Line);
