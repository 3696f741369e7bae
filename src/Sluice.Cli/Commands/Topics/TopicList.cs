using System.CommandLine;
using Sluice.Cli.Commands.Frame;
using Sluice.Cli.Terminals.Tables;

namespace Sluice.Cli.Commands.Topics;

/// <summary><c>sluice topic list</c>.</summary>
internal sealed class TopicList : FriendlyCommand
{
    private readonly Option<bool> _all = new("--all", "-a") { Description = "Also lists Kafka's own topics, such as __consumer_offsets." };

    public TopicList()
        : base("list", "Lists the topics.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_all);
        Examples =
        [
            new("List the topics", "sluice topic list"),
            new("Print only the names, from another cluster", "sluice topic list -o name -b kafka1:9092"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        var topics = await client.Admin.DescribeTopicsAsync(await client.Admin.ListTopicsAsync(run.Get(_all)));
        var table = new Table("topic", "partitions", "replicas");
        foreach (TopicDescription topic in topics.Select(static one => one.Value).OfType<TopicDescription>())
            table.Add(topic.Name, topic.Partitions.Count, topic.Partitions[0].Replicas.Count);
        run.Print(table);
        if (topics.Count == 0) run.Say("There are no topics. 'sluice topic create NAME' makes one.");
        return run.Report(topics);
    }
}
