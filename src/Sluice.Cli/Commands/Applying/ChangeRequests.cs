using Sluice.Cli.Commands.Applying.Files;
using Sluice.Cli.Commands.Applying.Planning;

namespace Sluice.Cli.Commands.Applying;

/// <summary>Turns changes into requests. The validation and the real run use the same ones.</summary>
/// <param name="admin">The cluster.</param>
/// <param name="validateOnly">True to change nothing. What no request can validate is then left out.</param>
internal sealed class ChangeRequests(IAdminClient admin, bool validateOnly)
{
    /// <summary>Half of what a controller writes for one request.</summary>
    private const int RecordsPerRequest = 5000;

    private const int TopicsPerRequest = 100;

    /// <summary>For changes that take a request each.</summary>
    private const int RequestsAtOnce = 20;

    /// <summary>Sends all changes but those of replicas. Each result is for the changes that succeed or fail together.</summary>
    public async Task<List<AdminResult<Change[]>>> SendAsync(IReadOnlyList<Change> changes)
    {
        List<AdminResult<Change[]>> results = [];
        foreach (var targets in changes.OfType<Change.SetSetting>().GroupBy(static change => change.Target).Chunk(TopicsPerRequest))
        {
            var settings = targets.ToDictionary(
                static target => target.Key, static IReadOnlyList<ConfigChange> (target) => [.. target.Select(static one => one.Setting)]);
            foreach (var (target, result) in targets.Zip(await admin.AlterConfigsAsync(settings, validateOnly)))
                results.Add(new([.. target], result.Error));
        }

        Change.CreateTopic[] created = [.. changes.OfType<Change.CreateTopic>()];
        long mostRecords = created.Select(static change => CountRecords(change.Topic)).DefaultIfEmpty(1).Max();
        foreach (var some in created.Chunk((int)Math.Clamp(RecordsPerRequest / mostRecords, 1, TopicsPerRequest)))
            Add(some, await admin.CreateTopicsAsync(some.Select(static change => ToRequest(change.Topic)), validateOnly));
        foreach (var some in changes.OfType<Change.AddPartitions>().Chunk(RequestsAtOnce))
            results.AddRange(await Task.WhenAll(some.Select(change => CatchAsync(change, GrowAsync(change)))));
        foreach (var some in changes.OfType<Change.SetQuota>().Chunk(RequestsAtOnce))
            results.AddRange(await Task.WhenAll(some.Select(change => CatchAsync(change, LimitAsync(change)))));
        if (validateOnly) return results;

        foreach (var some in changes.OfType<Change.DeleteTopic>().Chunk(TopicsPerRequest))
            Add(some, await admin.DeleteTopicsAsync(some.Select(static change => change.Name)));
        foreach (var some in changes.OfType<Change.CreateAcl>().Chunk(RecordsPerRequest))
            Add(some, await admin.CreateAclsAsync(some.Select(static change => change.Acl)));
        foreach (var some in changes.OfType<Change.DeleteAcl>().Chunk(RecordsPerRequest))
            Add(some, await admin.DeleteAclsAsync(some.Select(static change => AclFilter.Of(change.Acl))));
        return results;

        void Add<TItem>(IEnumerable<Change> sent, IEnumerable<AdminResult<TItem>> responses) =>
            results.AddRange(sent.Zip(responses, static (change, response) => new AdminResult<Change[]>([change], response.Error)));
    }

    private Task GrowAsync(Change.AddPartitions change) =>
        admin.CreatePartitionsAsync(change.Name, change.Count, validateOnly: validateOnly);

    private Task LimitAsync(Change.SetQuota change) =>
        admin.AlterClientQuotasAsync(change.Clients, new Dictionary<string, double?> { [change.Quota] = change.Limit }, validateOnly);

    private static long CountRecords(ClusterFile.Topic topic) => 1L + (topic.Partitions?.Value ?? 1) + topic.Settings.Count;

    private static NewTopic ToRequest(ClusterFile.Topic topic) =>
        new(topic.Name, topic.Partitions?.Value ?? -1, (short)(topic.Replicas?.Value ?? -1))
        {
            Configs = topic.Settings.ToDictionary(static setting => setting.Name, static setting => setting.Value),
        };

    private static async Task<AdminResult<Change[]>> CatchAsync(Change change, Task request)
    {
        try
        {
            await request;
            return new([change]);
        }
        catch (KafkaException e) when (e is not KafkaTimeoutException)
        {
            return new([change], e.Error);
        }
    }
}
