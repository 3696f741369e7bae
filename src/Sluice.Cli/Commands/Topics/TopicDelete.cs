using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection;

namespace Sluice.Cli.Commands.Topics;

/// <summary><c>sluice topic delete</c>.</summary>
internal sealed class TopicDelete : FriendlyCommand
{
    private readonly Argument<string[]> _topics = new("TOPIC") { Description = "The name of a topic.", Arity = ArgumentArity.OneOrMore };

    private readonly Option<bool> _ifExists = new("--if-exists") { Description = "Succeeds also if a topic does not exist." };

    public TopicDelete()
        : base("delete", "Deletes topics with all their records.", SharedFlags.Cluster | SharedFlags.DryRun | SharedFlags.Yes)
    {
        Add(_topics);
        Add(_ifExists);
        Examples =
        [
            new("Delete a topic, after a question", "sluice topic delete orders"),
            new("Delete two in a script", "sluice topic delete orders prices --if-exists --yes"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        IEnumerable<string> names = run.Get(_topics).Distinct();
        if (run.Get(_ifExists)) names = names.Intersect(await client.Admin.ListTopicsAsync(includeInternal: true));
        TopicDescription[] topics = await client.Admin.FindTopicsAsync(names);
        if (Array.Find(topics, static topic => topic.IsInternal) is { } own)
            throw new CommandFailedException($"The cluster itself needs the topic \"{own.Name}\".\nOnly kafka-topics deletes it.");
        if (await TopicRoles.FindSchemaTopicAsync(client.Admin, topics) is { } schemas)
            throw new CommandFailedException($"Nothing was deleted.\n{TopicRoles.DescribeLoss(schemas)}\nOnly kafka-topics deletes it.");
        if (topics.Length == 0) return run.Finish("There is no such topic, so nothing was deleted.");
        if (run.IsDryRun || !run.IsConfirmed)
        {
            TopicContents contents = await TopicContents.ReadAsync(run, client.Admin, topics);
            string loss = string.Join(", and ", topics.Select(topic => Describe(topic, contents)));
            if (run.IsDryRun) return run.Finish($"Would delete {loss}.");
            string undo = await DeletedTopics.TryListAsync(client.Admin) is { NotKeptReason: null } list
                ? $"It can be undone for {HumanText.FormatDuration(list.Retention)}, while the disks have room."
                : "It cannot be undone.";
            run.Confirm($"This deletes {loss}. {undo}", topics is [var only] ? only.Name : $"{topics.Length} topics");
        }
        var results = await client.Admin.DeleteTopicsAsync(topics.Select(static topic => topic.Name));
        foreach (var deleted in results.Where(static one => one.Error is null)) run.Say($"Deleted the topic \"{deleted.Item}\".");
        if (results.Any(static result => result.Error is null)) SayHowToUndo(run, topics, await DeletedTopics.TryListAsync(client.Admin));
        return run.Report(results);
    }

    private static void SayHowToUndo(CommandRun run, TopicDescription[] deleted, DeletedTopicList? list)
    {
        ILookup<string, DeletedTopic> byName = (list?.Topics ?? []).ToLookup(static topic => topic.Name);
        DeletedTopic[] kept = [.. deleted.SelectMany(topic => byName[topic.Name].Where(found => found.Id == topic.Id))];

        // One command restores all topics whose names are enough to choose them.
        foreach (var together in kept.GroupBy(topic => byName[topic.Name].Skip(1).Any() ? $" --id {topic.Id}" : ""))
        {
            string time = HumanText.FormatDuration(together.First().KeptUntil - together.First().DeletedAt);
            string names = string.Join(' ', together.Select(static topic => topic.Name));
            run.Say($"To undo this within {time}, while the disks have room: sluice topic restore {names}{together.Key}");
        }
    }

    private static string Describe(TopicDescription topic, TopicContents contents) =>
        $"the topic \"{topic.Name}\" with {(contents.CountRecords(topic) is { } n ? HumanText.FormatCount(n, "record") : "its records")}";
}
