using System.CommandLine;
using System.Diagnostics;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Topics;

/// <summary><c>sluice topic restore</c>.</summary>
internal sealed class TopicRestore : FriendlyCommand
{
    /// <summary>Longer than a transaction stays open by default.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Argument<string> _topic = new("NAME") { Description = "The name that the topic had." };

    private readonly Option<string?> _as = new("--as") { HelpName = "NAME", Description = "Restores it under another name." };

    private readonly Option<string?> _id = new("--id") { HelpName = "ID", Description = "Chooses one of several topics of that name." };

    private readonly Option<bool> _acceptLoss = new("--accept-loss")
    {
        Description = "Restores what is left if records are missing, and aborts transactions that are still open.",
    };

    public TopicRestore()
        : base("restore", "Brings back a deleted topic, with its records, settings and groups' positions.", SharedFlags.Cluster)
    {
        Add(_topic);
        Add(_as);
        Add(_id);
        Add(_acceptLoss);
        Remarks = "It succeeds only when every partition serves all its records. It waits 90 s for brokers and open transactions.";
        Examples =
        [
            new("Undo a deletion", "sluice topic restore orders"),
            new("Restore it beside a new topic of the same name", "sluice topic restore orders --as orders-old"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        string name = run.Get(_as) ?? run.Get(_topic);
        if (NewTopic.FindNameProblem(name) is { } problem) throw CommandFailedException.Usage(problem);
        await using KafkaClient client = await run.ConnectAsync();
        DeletedTopic[] found = await DeletedTopics.FindAsync(client.Admin, run.Get(_topic), run.Get(_id));

        // The latest is often an empty topic that a producer has created after the mistake.
        if (found is not [var topic])
        {
            throw new CommandFailedException($"{found.Length} deleted topics had the name \"{found[0].Name}\". Choose one:\n"
                + string.Join('\n', found.Select(static choice => $"--id {choice.Id}  ({DeletedTopics.Describe(choice)})")));
        }
        await RestoreAsync(run, client.Admin, topic, name);
        string what = $"the topic \"{topic.Name}\"{(name == topic.Name ? "" : $" as \"{name}\"")}";
        if (!run.Get(_acceptLoss)) return run.Finish($"Restored {what}, with its records, its settings and its groups' positions.");
        if (topic.Obstacle is { } obstacle) run.Warn($"Records may be missing. {obstacle}");
        return run.Finish($"Restored what was left of {what}.");
    }

    private async Task RestoreAsync(CommandRun run, IAdminClient admin, DeletedTopic topic, string name)
    {
        var waited = Stopwatch.StartNew();
        string? lastReason = null;
        while (true)
        {
            try
            {
                await admin.WithPatience(TimeSpan.FromSeconds(2)).RestoreTopicAsync(topic.Id, name, run.Get(_acceptLoss));
                return;
            }
            catch (KafkaException failure) when (failure.Error.IsRetriable && waited.Elapsed < Patience)
            {
                string reason = failure.Error.BrokerMessage ?? failure.Error.Reason;
                if (reason != lastReason) run.Say($"Waiting. {reason}");
                lastReason = reason;
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }
            catch (KafkaException failure) when (failure.Error.Code == ErrorCode.TopicAlreadyExists)
            {
                throw new CommandFailedException($"Another topic has the name \"{name}\" now. A client may have created it automatically.\n"
                    + "Choose another name with --as, or stop its clients and delete it first.");
            }
            catch (KafkaException failure) when (failure.Error.Code == ErrorCode.PolicyViolation)
            {
                throw new CommandFailedException($"{failure.Error.Reason}\nNothing was restored. --accept-loss restores what is left.");
            }
        }
    }
}
