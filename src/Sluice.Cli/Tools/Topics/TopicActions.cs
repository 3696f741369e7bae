using System.Text;
using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Topics;

/// <summary>
/// The five actions of <c>kafka-topics</c>. All but the first begin with the list of topics. So they never ask for an unknown topic, for
/// which the client would wait.
/// </summary>
internal sealed class TopicActions(IAdminClient admin, ToolArguments arguments, TextWriter output)
{
    public async Task CreateAsync()
    {
        var wanted = TopicShape.Read(arguments);
        if (wanted.Name.AsSpan().ContainsAny('.', '_'))
        {
            output.WriteLine("WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. "
                + "To avoid issues it is best to use either, but not both.");
        }
        AdminResult<string> result = (await admin.CreateTopicsAsync([wanted.ToNewTopic()]))[0];
        if (result.Error?.Code == ErrorCode.TopicAlreadyExists && arguments.Has("if-not-exists")) return;
        result.EnsureSuccess();
        output.WriteLine($"Created topic {wanted.Name}.");
    }

    public async Task ListAsync() => output.WriteLine(string.Join('\n', await FindAsync(arguments.Value("topic"))));

    public async Task DescribeAsync()
    {
        IReadOnlyList<TopicDescription> topics = ReadTopicId() is { IsZero: false } id
            ? await DescribeByIdAsync(id)
            : await DescribeByNameAsync();
        if (topics.Count == 0) return;
        var configs = admin.DescribeConfigsAsync(topics.Select(static topic => ConfigTarget.Topic(topic.Name)));
        var report = new TopicReport(new PartitionFilter(arguments), await ListReassignmentsAsync(), await ListRunningBrokersAsync());
        var configsByTopic = (await configs).ToDictionary(static result => result.Item.Name, StringComparer.Ordinal);
        var text = new StringBuilder();
        try
        {
            foreach (TopicDescription topic in topics) report.Append(text, topic, configsByTopic[topic.Name].EnsureSuccess());
        }
        finally
        {
            output.Write(text);
        }
    }

    public async Task AlterAsync()
    {
        var wanted = TopicShape.Read(arguments);
        IReadOnlyList<TopicDescription> topics = await DescribeAllAsync(await FindExistingAsync());
        await Task.WhenAll(topics.Select(topic => admin.CreatePartitionsAsync(
            topic.Name, wanted.Partitions!.Value, wanted.Replicas?.Skip(topic.Partitions.Count).ToList())));
    }

    public async Task DeleteAsync()
    {
        foreach (AdminResult<string> result in await admin.DeleteTopicsAsync(await FindExistingAsync())) result.EnsureSuccess();
    }

    private async Task<IReadOnlyList<string>> FindAsync(string? pattern)
    {
        IReadOnlyList<string> all = await admin.ListTopicsAsync(includeInternal: !arguments.Has("exclude-internal"));
        return pattern is null ? all : [.. all.Where(new TopicPattern(pattern).Matches)];
    }

    private async Task<IReadOnlyList<string>> FindExistingAsync()
    {
        string? pattern = arguments.Value("topic");
        IReadOnlyList<string> found = await FindAsync(pattern);
        return found.Count > 0 || string.IsNullOrEmpty(pattern) || arguments.Has("if-exists")
            ? found
            : throw new CommandFailedException($"Topic '{pattern}' does not exist as expected");
    }

    private Uuid ReadTopicId() => arguments.Value("topic-id") is { } text ? JavaUuid.Parse(text) : Uuid.Zero;

    private async Task<IReadOnlyList<TopicDescription>> DescribeByNameAsync()
    {
        IReadOnlyList<string> names = await FindExistingAsync();
        _ = arguments.Number<int>("partition-size-limit-per-response");
        return await DescribeAllAsync(names);
    }

    /// <summary>Kafka's tool describes a topic by its id with a request that knows nothing of eligible leaders.</summary>
    private async Task<IReadOnlyList<TopicDescription>> DescribeByIdAsync(Uuid id)
    {
        var all = await admin.DescribeTopicsAsync(await FindAsync(null));
        if (all.FirstOrDefault(result => result.Value?.Id == id)?.Value is not { } topic)
            return arguments.Has("if-exists") ? [] : throw new CommandFailedException($"TopicId '{id}' does not exist as expected");
        IEnumerable<PartitionDescription> partitions =
            topic.Partitions.Select(static partition => partition with { EligibleLeaders = null, LastKnownEligibleLeaders = null });
        return [topic with { Partitions = [.. partitions] }];
    }

    private async Task<IReadOnlyList<TopicDescription>> DescribeAllAsync(IReadOnlyList<string> names) =>
        (await admin.DescribeTopicsAsync(names)).Select(static result => result.EnsureSuccess())
            .InHashOrder(static topic => JavaOrder.HashOf(topic.Name), names.Count);

    /// <summary>Whoever may describe topics need not be allowed to list reassignments.</summary>
    private async Task<IReadOnlyList<PartitionReassignment>> ListReassignmentsAsync()
    {
        try
        {
            return await admin.ListPartitionReassignmentsAsync();
        }
        catch (KafkaException e) when (e.Error.Code is ErrorCode.UnsupportedVersion or ErrorCode.ClusterAuthorizationFailed)
        {
            return [];
        }
    }

    private async Task<IReadOnlySet<int>> ListRunningBrokersAsync() =>
        (await admin.DescribeClusterAsync()).Brokers.Select(static broker => broker.Id).ToHashSet();
}
