namespace Sluice.Cli.Mirroring;

/// <summary>
/// Finds out where the copy of a partition goes on: at the start, after any failure, and when the direction has changed. It begins at the
/// last note, checks that the source is still the log that was copied, and lets a <see cref="TailMatch"/> explain the rest of the target.
/// </summary>
internal sealed class LogComparison(MirrorContext context, MirroredLog log, bool takesCopies)
{
    private const string StartAgain = "To copy it anew, delete the topic on the target, and start the mirror again.";

    /// <summary>So much is compared at a turn, and of a target that has become shorter, because it could also be another log.</summary>
    private const int ComparedOffsets = 1000;

    private readonly TopicPartition _partition = log.Partition;
    private readonly string? _sourceId = context.Source.FindId(log.Partition.Topic);
    private readonly string? _targetId = context.Target.FindId(log.Partition.Topic);

    /// <summary>The end must have been read before the notes, so that the first records of another mirror don't look foreign.</summary>
    public async Task RunAsync(long targetStart, long targetEnd)
    {
        log.LeaderEpoch = context.Source.Find(_partition)?.LeaderEpoch ?? -1;
        (CopyState? known, bool isTurning) = FindState();
        bool isGone = known is null || Differ(known.TargetId, _targetId) || targetEnd < known.Map.Anchors[0].Target
            || (targetEnd == 0 && (known.Map.Last.Target > 0 || Differ(known.SourceId, _sourceId)));
        if (known is not null && known.Map.Last.Target > targetEnd) await CheckShorterAsync(targetEnd);
        CopyState state = isGone ? Begin(targetStart, targetEnd) : known!;
        await CheckSourceAsync(state);
        if (state.Map.Last.Target > targetEnd)
            state = state with { Map = state.Map.CutAt(targetEnd - ComparedOffsets), SequenceBase = targetEnd };
        if (isTurning) state = state with { Map = await CutAtForkAsync(state.Map, targetStart) };
        if (state.Map.Last.Target < targetEnd)
            state = await new TailMatch(context, log, targetStart, targetEnd).RunAsync(state, isTurning);

        long position = state.Map.Last.Source;
        if (log.SourceStart > Math.Max(position, state.Start))
            context.Report.Fail(
                $"The source has deleted the offsets {position} to {log.SourceStart - 1} of {_partition} before their copy.");
        if (position > log.SourceStart && !(state.Mark?.LastOffset >= position - 1))
            state = state with { Mark = (await ReadFirstAsync(position - 1)).Mark };
        log.State = state with { SourceId = _sourceId, TargetId = _targetId };
        log.Trust();
    }

    private static bool Differ(string? one, string? other) => one is not null && other is not null && one != other;

    private (CopyState? State, bool IsTurning) FindState()
    {
        CopyState? own = log.State ?? context.Notes.Find<CopyState>(log.NoteName);
        if (context.OppositeNotes.Find<CopyState>(log.NoteName) is not { } opposite || own?.Turn > opposite.Turn) return (own, false);
        OffsetMap map = opposite.Map.Reverse();
        var turned = new CopyState(map, opposite.TargetId, opposite.SourceId);
        return (turned with { Turn = opposite.Turn + 1, KeepsGaps = takesCopies, SequenceBase = map.Last.Target }, true);
    }

    private CopyState Begin(long targetStart, long targetEnd)
    {
        if (targetStart < targetEnd && !context.Options.Appends)
        {
            throw new CommandFailedException("The target has records already, and no mirror has brought them from this source or to it.\n"
                + "Delete the topic there, leave it out with --exclude-topics, or copy behind its records with --append.");
        }
        log.Topic.IsConfigured = false;
        log.SavedState = null;
        bool keepsOffsets = takesCopies && targetStart >= targetEnd && targetEnd <= log.SourceStart;
        return new CopyState(new([new Anchor(keepsOffsets ? targetEnd : log.SourceStart, targetEnd)]), _sourceId, _targetId)
        {
            Turn = context.OppositeNotes.Find<CopyState>(log.NoteName)?.Turn + 1 ?? 0,
            KeepsGaps = takesCopies,
            SequenceBase = targetEnd,
            Start = keepsOffsets ? log.SourceStart : 0,
        };
    }

    /// <summary>The end may only be out of date: a new leader learns it late, and another mirror may have written since.</summary>
    private async Task CheckShorterAsync(long targetEnd)
    {
        if (await context.Target.ReadAsync(_partition, targetEnd + 1, 1) is not null) throw context.Target.Unavailable(_partition);
        context.Report.Warn($"The target has lost {_partition} from offset {targetEnd} on, so that is copied again.");
    }

    /// <summary>The former target may have lost its last copies in a power cut, and given their offsets to new records.</summary>
    private async Task<OffsetMap> CutAtForkAsync(OffsetMap map, long targetStart)
    {
        if (map.Anchors is not [.., var before, { IsParallel: true } last]) return map;
        long start = Math.Max(before.Target, Math.Max(targetStart, log.SourceStart + last.Shift));
        if (await FindForkAsync(Math.Max(start, last.Target - ComparedOffsets), last) is null) return map;
        return await FindForkAsync(start, last) is { } fork ? map.CutAt(fork) with { TurnedAt = fork - last.Shift } : map;
    }

    /// <summary>If the logs have different records in the same place, returns the target's offset up to which they agree.</summary>
    private async Task<long?> FindForkAsync(long agreed, Anchor end)
    {
        var sources = new RecordCursor(context.Source, _partition, agreed - end.Shift, end.Source);
        var targets = new RecordCursor(context.Target, _partition, agreed, end.Target);
        RecordPrint? source = await sources.NextAsync();
        while (await targets.NextAsync() is { } target)
        {
            while (source?.Offset + end.Shift < target.Offset) source = await sources.NextAsync();
            if (source is not { } same || same.Offset + end.Shift != target.Offset) continue;
            if (!same.IsLike(target)) return agreed;
            agreed = target.Offset + 1;
        }
        return null;
    }

    private async Task CheckSourceAsync(CopyState state)
    {
        if (Differ(state.SourceId, _sourceId))
            throw new CommandFailedException($"The topic was deleted and created again on the source.\n{StartAgain}");
        if (state.Map.Last.Source > log.SourceEnd) await ReadAsync(state.Map.Last.Source);
        if (state.Mark is not { } mark || mark.LastOffset < log.SourceStart) return;
        (BatchMark found, long baseOffset) = await ReadFirstAsync(mark.LastOffset);
        if (!mark.Allows(found, baseOffset, log.Topic.IsCompacted)) throw Truncated(mark.LastOffset);
    }

    private async Task<(BatchMark Mark, long BaseOffset)> ReadFirstAsync(long offset) =>
        (await ReadAsync(offset)).First ?? throw context.Source.Unavailable(_partition);

    private async Task<Stretch> ReadAsync(long offset) => await context.Source.ReadAsync(_partition, offset, 1)
        ?? throw (offset < await context.Source.FindOffsetAsync(_partition, MirrorSide.Earliest)
            ? context.Source.Unavailable(_partition)
            : Truncated(offset));

    private static CommandFailedException Truncated(long offset) =>
        new($"The source was truncated or created again: it no longer has what was copied up to offset {offset}.\n{StartAgain}");
}
