namespace Sluice.Cli.Commands.Records;

/// <summary>How a line of JSON has a key or a value.</summary>
/// <param name="Json">Its text in the line, with the quotes of a string. It is empty for Base64.</param>
/// <param name="Schema">The schema that the line names for it, or null.</param>
internal readonly record struct WrittenField(ReadOnlyMemory<byte> Json, string? Schema);
