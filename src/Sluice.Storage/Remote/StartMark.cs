using System.Globalization;

namespace Sluice.Storage.Remote;

/// <summary>
/// Says that the records below an offset were deleted on purpose. A replica may forget its log start in a crash, and could otherwise not
/// tell retention from a store that has lost objects. It does not hold for records of later leader epochs, which may get the same offsets
/// after an unclean election.
/// </summary>
internal readonly record struct StartMark(long Offset, ObjectAuthor Author)
{
    /// <summary>Returns null if no broker can have written the name.</summary>
    public static StartMark? Parse(string name) =>
        ObjectNames.Parse(name, ObjectNames.Start) is [>= 0 and var offset, >= 0 and <= int.MaxValue and var epoch, var metadata]
        && new StartMark(offset, new ObjectAuthor((int)epoch, metadata)) is var mark && mark.ToString() == name
            ? mark
            : null;

    /// <summary>True if this mark makes the other one unnecessary.</summary>
    public bool Includes(StartMark other) => Offset >= other.Offset && Author.LeaderEpoch >= other.Author.LeaderEpoch;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Offset:D20}_{Author.LeaderEpoch}_{Author.MetadataOffset}{ObjectNames.Start}");
}
