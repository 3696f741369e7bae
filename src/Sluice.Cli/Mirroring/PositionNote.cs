namespace Sluice.Cli.Mirroring;

/// <summary>
/// The note about a group's position in a partition, which is written before the position is. If the target has neither the one before
/// nor the written one, the group has moved there by itself.
/// </summary>
/// <param name="Turn">The <see cref="CopyState.Turn"/> for which it holds.</param>
/// <param name="Original">The position on the source.</param>
/// <param name="Before">The position that the mirror has found on the target, or −1.</param>
/// <param name="Written">The position that it has set.</param>
internal sealed record PositionNote(int Turn, long Original, long Before, long Written);
