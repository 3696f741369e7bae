namespace Sluice.Cli.Mirroring;

/// <summary>Says where the positions of a partition are on the target. It is immutable, and has at least one anchor.</summary>
/// <param name="Anchors">In the order of their offsets.</param>
/// <param name="TurnedAt">The source up to here was copied the other way. It may have records that the target has never had.</param>
internal sealed record OffsetMap(Anchor[] Anchors, long TurnedAt = 0)
{
    public const int MaxAnchors = 64;

    /// <summary>How far the copy has come.</summary>
    public Anchor Last => Anchors[^1];

    public bool KeepsOffsets => Anchors is [{ Shift: 0 }] or [{ Shift: 0 }, { IsParallel: true }];

    /// <summary>Whether the target has records that are no copies.</summary>
    public bool TargetHasOriginals => TurnedAt > 0 || Anchors.Any(static one => one.TargetHasMore);

    /// <summary>Returns true if a mirror can have made this map.</summary>
    public bool IsPossible() => Anchors is [{ IsParallel: false }, ..] && Anchor.IsPossible(TurnedAt)
        && Anchors.All(static one => Anchor.IsPossible(one.Source) && Anchor.IsPossible(one.Target))
        && Anchors.Zip(Anchors.Skip(1)).All(static pair => pair.Second.CanFollow(pair.First));

    /// <summary>Adds a later anchor. It counts as parallel only if it has the shift of the last one.</summary>
    public OffsetMap Add(Anchor next)
    {
        if (next.Source == Last.Source && next.Target == Last.Target) return this;
        next = next with { IsParallel = next.IsParallel && next.Shift == Last.Shift };
        bool extendsLast = (next.IsParallel && Last.IsParallel)
            || (next.TargetHasMore && Anchors is [.., var before, { TargetHasMore: true }] && before.Source == next.Source);
        List<Anchor> all = [.. Anchors.AsSpan(..^(extendsLast ? 1 : 0)), next];
        if (all.Count > MaxAnchors)
        {
            int dropped = Enumerable.Range(1, all.Count - 2).MinBy(i => MeasureWorth(all[i - 1], all[i], all[i + 1]));
            all[dropped + 1] = all[dropped + 1].Absorb(all[dropped]);
            all.RemoveAt(dropped);
        }
        return new([.. all], TurnedAt);
    }

    /// <summary>
    /// Returns the position on the target as an anchor, as far as it is copied. If the anchor's source is lower than
    /// <paramref name="position"/>, the records between them must be counted, or compared if they are before <see cref="TurnedAt"/>.
    /// </summary>
    public Anchor Find(long position)
    {
        int next = Array.FindIndex(Anchors, one => one.Source >= position);
        if (next < 0) return new(position, Last.Target);
        if (next == 0 || Anchors[next].Source == position) return new(position, Anchors[next].Target);
        if (Anchors[next].IsParallel) return new(position, position + Anchors[next].Shift);
        return Anchors[next - 1];
    }

    /// <summary>Returns the map for the way back. It ends before passed records that no copy follows, so that these are copied.</summary>
    public OffsetMap Reverse()
    {
        Anchor[] kept = [.. Anchors.TakeWhile((one, i) => i == 0 || !one.TargetHasMore || Anchors[i - 1].Source < Last.Source)];
        return new([.. kept.Select(static one => one.Reverse())], kept[^1].Target);
    }

    /// <summary>Returns the ranges of the source, from an offset on, in which there are records that are never copied.</summary>
    public IEnumerable<(long First, long Last)> FindLeftOut(long start) => Anchors.Index()
        .Where(one => one.Item.SourceHasMore && one.Item.Source > start)
        .Select(one => (Math.Max(start, one.Index > 0 ? Anchors[one.Index - 1].Source : 0), one.Item.Source - 1));

    /// <summary>Forgets what is behind an offset of the target.</summary>
    public OffsetMap CutAt(long target)
    {
        int next = Array.FindIndex(Anchors, one => one.Target > target);
        if (next < 0) return this;
        var kept = new OffsetMap(next > 0 ? Anchors[..next] : [Anchors[0] with { Target = target }], TurnedAt);
        if (Anchors[next].IsParallel) kept = kept.Add(new(target - Anchors[next].Shift, target, IsParallel: true));
        return kept with { TurnedAt = Math.Min(TurnedAt, kept.Last.Source) };
    }

    /// <summary>
    /// Without an anchor, more records must be counted. But counting can't find gaps in the target, so the anchors around them stay.
    /// </summary>
    private (bool, long) MeasureWorth(Anchor before, Anchor one, Anchor after) =>
        (one.Source == TurnedAt || one.Shift > before.Shift || after.Shift > one.Shift, after.Source - before.Source);
}
