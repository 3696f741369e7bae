using System.Globalization;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection;
using Sluice.Inspection.Audit;
using Sluice.Metadata.Audit;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group reset --undo</c>: gives a group the offsets that an entry of the audit log has as its values before.</summary>
internal sealed class ResetUndo(CommandRun run, IAdminClient admin, GroupScope scope, string name)
{
    private const int MaxListedResets = 5;

    private bool _isPartial;

    public async Task<int> RunAsync(string? entryId, Func<TopicPartition, bool> isChosen)
    {
        AuditEntry entry = await FindEntryAsync(entryId);
        run.Say($"Undoing the {entry.Action} {DescribeOrigin(entry)}.");
        GroupDescription? group = await scope.TryFindAsync(admin, name);
        if (group is not null && GroupCommands.FindObstacle(group) is { } obstacle) run.RefuseUnlessDryRun(obstacle);
        bool wasShare = entry.Changes.Contains(new AuditChange("type", nameof(GroupKind.Share), null));
        bool isShare = group is null ? scope.IsShareOnly || wasShare : group.Kind == GroupKind.Share;

        Dictionary<TopicPartition, long?> before = ReadOffsetsBefore(entry, isChosen);
        await LeaveOutDeletedTopicsAsync(entry, before);
        if (before.Count == 0) throw CommandFailedException.NotFound("That entry has no such offsets to restore. Nothing was changed.");
        Dictionary<TopicPartition, long> current = (group is null ? [] : await GroupReset.ReadOffsetsAsync(admin, name, isShare))
            .Where(static offset => !offset.Value.IsSpecial).ToDictionary(static offset => offset.Key, static offset => offset.Value.Value);
        WarnOfLaterCommits(entry, current.Where(offset => before.ContainsKey(offset.Key)));
        OffsetMove[] plan = await PlanAsync(before, current);
        TopicPartition[] removed = ChooseRemovals(before, current, isShare);
        run.Print(OffsetMove.List(plan));

        OffsetMove[] moves = Array.FindAll(plan, static move => move.From != move.To);
        List<string> effects = [];
        if (moves.Length > 0) effects.Add(OffsetMove.Summarize(moves));
        if (removed.Length > 0) effects.Add($"have no offset in {Names(removed)}");
        string effect = string.Join(" and ", effects);
        if (effects is []) return Finish($"The group \"{name}\" has nothing to restore, so nothing was changed.");
        if (run.IsDryRun) return run.Finish($"The group \"{name}\" would {effect}. Nothing was changed.");
        run.Confirm($"After the undo, the group \"{name}\" will {effect}.");
        int code = run.Report(await ApplyAsync(moves, removed, isShare));
        return code == ExitCode.Ok ? Finish($"Restored offsets of the group \"{name}\". It will {effect}.") : code;
    }

    private static string Names(IEnumerable<TopicPartition> partitions) =>
        Sentences.List([.. partitions.Select(static partition => $"{partition.Topic}-{partition.Partition}")]);

    private static string DescribeOrigin(AuditEntry entry) => HumanText.Escape(
        $"by {entry.User} from {entry.Address} with the client id \"{entry.ClientId}\" at {HumanText.FormatTime(entry.Time)}");

    private async Task<AuditEntry> FindEntryAsync(string? id)
    {
        AuditLogDescription log = await admin.ReadAuditLogAsync(new() { Resource = name, Action = "group", Limit = int.MaxValue });
        foreach (string problem in log.Problems) run.Warn(problem);
        string hint = $"'sluice audit --group {name}' lists the entries, and --entry ID chooses one.";
        if (id is not null)
        {
            string[] actions =
                [AuditActions.GroupReset, AuditActions.GroupCommit, AuditActions.GroupDelete, AuditActions.GroupDeleteOffsets];
            return log.Entries.FirstOrDefault(entry => entry.Id == id && actions.Contains(entry.Action))
                ?? throw CommandFailedException.NotFound($"No entry {id} has changed offsets of the group \"{name}\".\n{hint}");
        }

        AuditEntry last = log.Entries.FirstOrDefault(static entry => entry.Action is AuditActions.GroupReset or AuditActions.GroupCommit)
            ?? throw CommandFailedException.NotFound($"The audit log has no reset of the group \"{name}\".\n{hint}");
        if (last.Action == AuditActions.GroupReset) return last;
        string resets = string.Concat(log.Entries.Where(static entry => entry.Action == AuditActions.GroupReset).Take(MaxListedResets)
            .Select(static entry => $"{entry.Id} is a {entry.Action} {DescribeOrigin(entry)}.\n"));
        throw new CommandFailedException(
            $"The last entry, {last.Id}, may be a reset or the commit of a consumer with assign(). Nothing was changed.\n{resets}{hint}");
    }

    /// <summary>The entry may be months old, if the reset that the user means has left none.</summary>
    private void WarnOfLaterCommits(AuditEntry entry, IEnumerable<KeyValuePair<TopicPartition, long>> current)
    {
        HashSet<(string, string?)> left = [.. entry.Changes.Select(static change => (change.Name, change.After))];
        if (current.All(offset => left.Contains(($"{offset.Key.Topic}-{offset.Key.Partition}", $"{offset.Value}")))) return;
        run.Warn("The group's offsets have changed since that entry. The undo takes back those changes too.");
    }

    private Dictionary<TopicPartition, long?> ReadOffsetsBefore(AuditEntry entry, Func<TopicPartition, bool> isChosen)
    {
        if (entry.OmittedChanges > 0) LeaveOut($"The entry lacks {entry.OmittedChanges} partitions, because it would have been too large.");
        Dictionary<TopicPartition, long?> before = [];
        foreach (AuditChange change in entry.Changes)
        {
            int dash = change.Name.LastIndexOf('-');
            if (dash <= 0 || !int.TryParse(change.Name.AsSpan(dash + 1), CultureInfo.InvariantCulture, out int index)) continue;
            var partition = new TopicPartition(change.Name[..dash], index);
            if (!isChosen(partition)) continue;
            if (long.TryParse(change.Before ?? "-1", CultureInfo.InvariantCulture, out long old)) before[partition] = old < 0 ? null : old;
            else LeaveOut($"{change.Name} is left out, because its offset before is unknown.");
        }
        return before;
    }

    /// <summary>In a new topic with the same name, the old offsets would skip records that the group has never read.</summary>
    private async Task LeaveOutDeletedTopicsAsync(AuditEntry entry, Dictionary<TopicPartition, long?> before)
    {
        AuditLogDescription later = await admin.ReadAuditLogAsync(new() { Action = "topic", Since = entry.Time, Limit = int.MaxValue });
        var lives = later.Entries.OrderBy(AuditReader.OrderOf)
            .Where(static change => change.Action is AuditActions.TopicDelete or AuditActions.TopicCreate or AuditActions.TopicRestore)
            .ToLookup(static change => change.Resource, static change => change.Changes.FirstOrDefault(static one => one.Name == "id"));
        foreach (var topic in before.Keys.GroupBy(static partition => partition.Topic).ToArray())
        {
            // A restored topic has its old id again.
            string? deletedId = lives[topic.Key].Select(static id => id?.Before).OfType<string>().FirstOrDefault();
            if (deletedId is null || lives[topic.Key].Last()?.After == deletedId) continue;
            LeaveOut($"The topic \"{topic.Key}\" is left out, because it was deleted since.");
            foreach (TopicPartition partition in topic) before.Remove(partition);
        }
    }

    /// <summary>An offset outside of its partition would leave the position to <c>auto.offset.reset</c>, which may skip all.</summary>
    private async Task<OffsetMove[]> PlanAsync(Dictionary<TopicPartition, long?> before, Dictionary<TopicPartition, long> current)
    {
        List<OffsetMove> plan = [];
        foreach (FoundPosition bounds in await Position.End.FindAsync(admin, [.. before.Keys.Where(key => before[key] is not null)]))
        {
            long old = before[bounds.Partition]!.Value;
            long nearest = Math.Clamp(old, bounds.Start, bounds.End);
            if (nearest != old) run.Warn($"{Names([bounds.Partition])} has no offset {old} any more. The nearest is {nearest}.");
            plan.Add(new OffsetMove(bounds.Partition, current.TryGetValue(bounds.Partition, out long from) ? from : null, nearest));
        }
        return [.. plan];
    }

    /// <summary>Returns the partitions that had no offset before. A share group can only forget whole topics.</summary>
    private TopicPartition[] ChooseRemovals(
        Dictionary<TopicPartition, long?> before, Dictionary<TopicPartition, long> current, bool isShare)
    {
        TopicPartition[] added = [.. current.Keys.Where(partition => before.TryGetValue(partition, out long? old) && old is null).Order()];
        HashSet<string> keptTopics = isShare ? [.. current.Keys.Except(added).Select(static partition => partition.Topic)] : [];
        TopicPartition[] kept = Array.FindAll(added, partition => keptTopics.Contains(partition.Topic));
        if (kept.Length > 0) LeaveOut($"The group had no offset in {Names(kept)}, but a share group can't forget single partitions.");
        return [.. added.Except(kept)];
    }

    private async Task<List<AdminResult<TopicPartition>>> ApplyAsync(OffsetMove[] moves, TopicPartition[] removed, bool isShare)
    {
        List<AdminResult<TopicPartition>> results = [];
        if (removed.Length > 0 && isShare)
        {
            var topics = await admin.DeleteShareGroupOffsetsAsync(name, removed.Select(static partition => partition.Topic).Distinct());
            foreach (AdminResult<string> topic in topics) topic.EnsureSuccess();
        }
        else if (removed.Length > 0)
        {
            results.AddRange(await admin.DeleteGroupOffsetsAsync(name, removed));
        }
        if (moves is []) return results;
        var offsets = moves.Select(static move => new TopicPartitionOffset(move.Partition.Topic, move.Partition.Partition, move.To));
        results.AddRange(await (isShare ? admin.AlterShareGroupOffsetsAsync(name, offsets) : admin.AlterGroupOffsetsAsync(name, offsets)));
        return results;
    }

    private void LeaveOut(string reason)
    {
        _isPartial = true;
        run.Warn(reason);
    }

    private int Finish(string text)
    {
        run.Say(text);
        return _isPartial ? ExitCode.PartlyDone : ExitCode.Ok;
    }
}
