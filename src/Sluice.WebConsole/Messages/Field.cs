namespace Sluice.WebConsole.Messages;

/// <summary>A key or a value. The browser decodes it.</summary>
/// <param name="Bytes">The part of it that was asked for.</param>
/// <param name="Size">The size of all of it.</param>
internal sealed record Field(byte[] Bytes, int Size);
