using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Tools.Groups;

namespace Sluice.Cli.Commands.Groups;

/// <summary>What <c>sluice group reset</c> does about the state of a streams application.</summary>
internal sealed class StateReset(CommandRun run, IAdminClient admin, string name, ApplicationTopics topics)
{
    /// <summary>Warns that the state stays, and returns the plan that fits that.</summary>
    /// <param name="named">The topics that the user has chosen.</param>
    public OffsetMove[] KeepState(OffsetMove[] plan, string[] named)
    {
        if (topics.Own is []) return plan;
        run.Warn($"The group \"{name}\" is a streams application, with state in {string.Join(", ", topics.Own)}.\n"
            + "That state stays, so records that are read again count again. Add --state to delete it and start over.");

        // The inputs fill a repartition topic again, so its old records would come a third time.
        return Array.ConvertAll(plan, move =>
            named is [] && IsInternal(move) && move.From is { } from && move.To < from ? move with { To = from } : move);
    }

    /// <summary>Moves the inputs, and deletes the internal topics.</summary>
    public async Task<int> StartOverAsync(OffsetMove[] plan)
    {
        if (topics.Gap is { } gap)
        {
            run.RefuseUnlessDryRun($"Cannot tell the topics of \"{name}\" from those of other applications. {gap}\n"
                + "Nothing was changed. Try again when 'sluice group list' shows all groups.");
        }
        OffsetMove[] inputs = Array.FindAll(plan, move => !IsInternal(move));
        run.Print(OffsetMove.List(inputs));
        if (topics.Unclear.Length > 0)
        {
            run.Warn($"These topics stay, because another group's id fits them too: {string.Join(", ", topics.Unclear)}.\n"
                + $"Delete those that belong to \"{name}\" with 'sluice topic delete'.");
        }
        string moves = OffsetMove.Summarize(inputs);
        string deletion = topics.Own is []
            ? "It has no internal topics to delete."
            : $"Its state goes with the topics {string.Join(", ", topics.Own)}. Its outputs keep their records.";
        if (run.IsDryRun) return run.Finish($"The group \"{name}\" would {moves}. {deletion} Nothing was changed.");
        run.Confirm($"After the reset, the group \"{name}\" will {moves}. {deletion}");

        // Offsets that stay are written too, because their metadata has the stream time and the lengths of the changelogs.
        var offsets = inputs.Select(static move => new TopicPartitionOffset(move.Partition.Topic, move.Partition.Partition, move.To));
        await ApplicationReset.ApplyAsync(admin, name, [.. offsets], topics.Own, run.Terminal);
        return run.Finish(
            $"Reset the group \"{name}\", and deleted {HumanText.FormatCount(topics.Own.Length, "internal topic")}. It will {moves}.\n"
            + "Sluice.Streams rebuilds its local files. For Kafka Streams, delete each instance's state.dir.");
    }

    private bool IsInternal(OffsetMove move) => topics.Own.Contains(move.Partition.Topic);
}
