namespace Sluice.Cli.Engines.Membership;

/// <summary>
/// A restored cluster needs a new id, so that it refuses nodes of the lost one. Yet copies of the folders, which no restore can reach, must
/// know it as theirs. So the id keeps the first 64 bits of the folder's, which <c>cluster init</c> has chosen at random.
/// </summary>
internal static class ClusterLineage
{
    /// <summary>True if both are the same cluster, or were made from the same folders.</summary>
    public static bool AreRelated(string? first, string? second) =>
        first == second || (Uuid.TryParse(first, out Uuid left) && Uuid.TryParse(second, out Uuid right) && left.High == right.High);

    /// <summary>Returns the id of a restored cluster. It is the same for all related ancestors.</summary>
    public static string Derive(string ancestor, Uuid restore) =>
        (Uuid.TryParse(ancestor, out Uuid id) ? restore with { High = id.High } : restore).ToString();
}
