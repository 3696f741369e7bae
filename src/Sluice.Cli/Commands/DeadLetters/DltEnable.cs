using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.DeadLetters;

/// <summary><c>sluice dlt enable</c>.</summary>
internal sealed class DltEnable : FriendlyCommand
{
    private readonly Argument<string> _group = new("GROUP") { Description = "The share group. It need not exist yet." };

    private readonly Option<string?> _topic = new("--topic", "-t")
    {
        HelpName = "TOPIC", Description = "The dead-letter topic. It is created if it is missing. Default: dlq.GROUP.",
    };

    private readonly Option<bool> _noCopy = new("--no-copy") { Description = "Letters only say where their record is." };

    public DltEnable()
        : base("enable", "Gives a share group a topic for the records that it rejects, or has delivered too often.", SharedFlags.Cluster)
    {
        Add(_group);
        Add(_topic);
        Add(_noCopy);
        Remarks = "Whoever may read the topic sees the keys and values of those records, unless you add --no-copy.";
        Examples = [new("Keep the jobs that fail in dlq.mailers", "sluice dlt enable mailers")];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        string group = run.Get(_group) is { Length: > 0 } name ? name : throw CommandFailedException.Usage("The group needs a name.");
        await using KafkaClient client = await run.ConnectAsync();
        string topic = await client.Admin.EnableDeadLettersAsync(group, run.Get(_topic), copiesRecords: !run.Get(_noCopy));
        return run.Finish($"The dead letters of the share group \"{group}\" go to \"{topic}\".");
    }
}
