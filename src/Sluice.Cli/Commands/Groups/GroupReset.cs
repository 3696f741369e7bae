using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Inspection;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group reset</c> and <c>sluice share-group reset</c>.</summary>
internal sealed class GroupReset : FriendlyCommand
{
    private const SharedFlags Flags = SharedFlags.Cluster | SharedFlags.Output | SharedFlags.DryRun | SharedFlags.Yes;

    private readonly Argument<string> _group = new("GROUP") { Description = "The name of the group. Its consumers must be stopped." };

    private readonly Option<string?> _to = new("--to")
    {
        HelpName = "POSITION", Description = $"Where the group goes on in each partition: {Position.Forms}.",
    };

    private readonly Option<int?> _shift = new("--shift")
    {
        HelpName = "N", Description = "Instead of --to: moves the committed offsets forward by N, or back by -N.",
    };

    private readonly Option<bool> _undo = new("--undo")
    {
        Description = "Instead of --to: restores the offsets before the last reset or deletion, which the audit log has.",
    };

    private readonly Option<string?> _entry = new("--entry")
    {
        HelpName = "ID", Description = "With --undo: an earlier reset or deletion, from 'sluice audit'.",
    };

    private readonly Option<string[]> _topics = new("--topic", "-t")
    {
        HelpName = "TOPIC", Description = "Only this topic. May be repeated. Default: all in which the group has offsets.",
    };

    private readonly Option<bool> _state = new("--state")
    {
        Description = "For a streams application: also deletes its changelogs and repartition topics, so that it starts over.",
    };

    private readonly PartitionsOption _partitions = new();

    private readonly GroupScope _scope;

    public GroupReset(GroupScope scope)
        : base("reset", "Lets a group read records again, or skip them. It shows the plan first.", Flags)
    {
        _scope = scope;
        Add(_group);
        Add(_to);
        Add(_shift);
        Add(_undo);
        Add(_entry);
        Add(_topics);
        Add(_partitions);
        if (!scope.IsShareOnly) Add(_state);
        Examples =
        [
            new("Read everything again", $"{scope.Command} reset billing --to start"),
            new("See what going back an hour would do", $"{scope.Command} reset billing --to @-1h --dry-run"),
            new("Skip one bad record, without a question", $"{scope.Command} reset billing -t orders -p 3 --shift 1 --yes"),
            new("Take back the last reset or deletion, whoever made it", $"{scope.Command} reset billing --undo"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        bool deletesState = DeletesState(run);
        if (run.Get(_undo)) return await UndoAsync(run);
        if (run.Get(_entry) is not null) throw CommandFailedException.Usage("--entry names what --undo takes back. Add --undo.");
        if ((run.Get(_to) is null) == (run.Get(_shift) is null))
            throw CommandFailedException.Usage($"Say where the group goes on, with either --to or --shift.\n--to takes {Position.Forms}.");
        Position to = run.Get(_to) is { } text ? Position.Parse(_to.Name, text, DateTimeOffset.UtcNow) : Position.End;
        string name = run.Get(_group);
        await using KafkaClient client = await run.ConnectAsync();
        IAdminClient admin = client.Admin;

        // With a topic, a group can get its first offsets before any consumer has joined it.
        GroupDescription? group = run.Get(_topics) is [_, ..]
            ? await _scope.TryFindAsync(admin, name)
            : await _scope.FindAsync(admin, name);
        bool isShare = _scope.IsShareOnly || group?.Kind == GroupKind.Share;
        if (group is null) run.Warn($"There is no group \"{name}\" yet. A reset creates it.{await ExplainAbsenceAsync(admin, name)}");
        else if (GroupCommands.FindObstacle(group) is { } obstacle) run.RefuseUnlessDryRun(obstacle);
        OffsetMove[] plan = await PlanAsync(run, admin, to, group is null ? [] : await GroupOffsetReader.ReadAsync(admin, name, isShare));
        if (deletesState && isShare) throw CommandFailedException.Usage($"The share group \"{name}\" has no state. Leave out --state.");
        ApplicationTopics topics = group is null || isShare ? ApplicationTopics.None : await FindStateAsync(run, admin, name);
        var state = new StateReset(run, admin, name, topics);
        if (deletesState) return await state.StartOverAsync(plan);
        plan = state.KeepState(plan, run.Get(_topics) ?? []);
        run.Print(OffsetMove.List(plan));

        // A share group also forgets what it has finished behind its start, so a reset to the same offset changes something.
        var moves = plan.Where(move => isShare || move.From != move.To).ToDictionary(static move => move.Partition);
        if (moves.Count == 0) return run.Finish($"The group \"{name}\" is there already, so nothing was changed.");
        if (run.IsDryRun) return run.Finish($"The group \"{name}\" would {OffsetMove.Summarize(moves.Values)}. Nothing was changed.");
        run.Confirm($"After the reset, the group \"{name}\" will {OffsetMove.Summarize(moves.Values)}.");
        var offsets = moves.Values.Select(static move => new TopicPartitionOffset(move.Partition.Topic, move.Partition.Partition, move.To));
        var results = await (isShare ? admin.AlterShareGroupOffsetsAsync(name, offsets) : admin.AlterGroupOffsetsAsync(name, offsets));
        OffsetMove[] done = [.. results.Where(static one => one.Error is null).Select(one => moves[one.Item])];
        if (done.Length > 0) run.Say($"Reset the group \"{name}\". It will {OffsetMove.Summarize(done)}.");
        return run.Report(results);
    }

    private static async Task<string> ExplainAbsenceAsync(IAdminClient admin, string name) =>
        await UndoHints.DescribeDeletedGroupAsync(admin, name) is { } deletion ? $"\n{deletion}" : await admin.SuggestGroupAsync(name);

    /// <summary>A reset that keeps the state must not depend on brokers that have nothing to do with the group.</summary>
    private async Task<ApplicationTopics> FindStateAsync(CommandRun run, IAdminClient admin, string name)
    {
        if (DeletesState(run)) return await ApplicationTopics.FindAsync(admin, name);
        return await run.TryReadAsync("checks for streams state", ApplicationTopics.FindAsync(run.WithoutWaiting(admin), name))
            ?? ApplicationTopics.None;
    }

    private bool DeletesState(CommandRun run)
    {
        if (_scope.IsShareOnly || !run.Get(_state)) return false;
        if (run.Get(_undo) || run.Get(_topics) is [_, ..] || _partitions.Read(run) is [_, ..])
            throw CommandFailedException.Usage("--state resets the whole application. Leave out --undo, --topic and --partition.");
        return true;
    }

    private async Task<int> UndoAsync(CommandRun run)
    {
        InputText.AllowOne((_undo.Name, true), (_to.Name, run.Get(_to) is not null), (_shift.Name, run.Get(_shift) is not null));
        (string[] topics, int[] numbers) = (run.Get(_topics) ?? [], _partitions.Read(run));
        await using KafkaClient client = await run.ConnectAsync();
        return await new ResetUndo(run, client.Admin, _scope, run.Get(_group)).RunAsync(run.Get(_entry), IsChosen);

        bool IsChosen(TopicPartition partition) =>
            (topics is [] || topics.Contains(partition.Topic)) && (numbers is [] || numbers.Contains(partition.Partition));
    }

    private async Task<OffsetMove[]> PlanAsync(CommandRun run, IAdminClient admin, Position to, Dictionary<TopicPartition, Offset> current)
    {
        string group = run.Get(_group);
        int[] numbers = _partitions.Read(run);
        IEnumerable<string> names = run.Get(_topics) is [_, ..] named ? named : current.Keys.Select(static one => one.Topic);
        TopicDescription[] topics = await admin.FindTopicsAsync(names);
        IReadOnlyList<FoundPosition> found = await to.FindAsync(admin, [.. topics.SelectMany(topic => topic.SelectPartitions(numbers))]);
        if (to.ExplainOvershoot(found, DateTimeOffset.UtcNow) is { } doubt)
        {
            // Whoever writes a time wants to read records again, and would skip them all.
            if (to is Position.AtOffset { LooksLikeTime: true })
                throw CommandFailedException.Usage($"Nothing was changed.\n{doubt} --to end skips all records.");
            run.Warn(doubt);
        }
        OffsetMove[] plan = [.. found.Select(Plan).OfType<OffsetMove>()];
        return plan.Length > 0
            ? plan
            : throw CommandFailedException.NotFound($"The group \"{group}\" has no offsets to move.\nGive it some with --topic and --to.");

        OffsetMove? Plan(FoundPosition one)
        {
            long? from = current.TryGetValue(one.Partition, out Offset offset) && !offset.IsSpecial ? offset.Value : null;
            if (run.Get(_shift) is not { } shift) return new OffsetMove(one.Partition, from, one.Offset);
            return from is null ? null : new OffsetMove(one.Partition, from, Math.Clamp(offset.Value + shift, one.Start, one.End));
        }
    }
}
