using System.Globalization;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Clients;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection;
using Sluice.Protocol;

namespace Sluice.Cli.Commands.Doctor;

/// <summary>
/// Asks a cluster that has been reached about its state. The checks run side by side. Each has a client of its own, because a broker
/// answers the requests of a connection in order, and one that hangs must not make the others fail.
/// </summary>
/// <param name="properties">The settings of the clients.</param>
/// <param name="bootstrap">The address at which the cluster was found.</param>
/// <param name="limit">How long one step may take.</param>
internal sealed class ClusterExamination(ClientProperties properties, ProbedPort bootstrap, TimeSpan limit)
{
    public const string IdentityCheck = "cluster";

    private const string LookAtLog = "Look at the log of the broker. If it is only slow, give it more time with --timeout.";

    private ClusterDescription? _cluster;

    /// <summary>Returns the findings as they come, but always in the same order.</summary>
    public async IAsyncEnumerable<Finding> RunAsync()
    {
        properties.Set(ChosenCluster.AddressSetting, bootstrap.Address);
        yield return (await CheckAsync(IdentityCheck, LookAtLog, IdentifyAsync))[0];
        if (_cluster is not { } cluster) yield break;
        Task<ProbedPort>[] probes = [.. cluster.Brokers.Select(ProbeAsync)];
        Task<Finding[]>[] checks =
        [
            .. cluster.Brokers.Zip(probes, CheckListenerAsync),
            CheckAsync(SecurityFindings.PermissionsCheck, LookAtLog, CheckPermissionsAsync),
            CheckAsync(ClusterFindings.QuorumCheck, "Check that the majority of the controllers runs.", CheckQuorumAsync),
            CheckAsync(ClusterFindings.PartitionsCheck, LookAtLog, CheckPartitionsAsync),
            .. cluster.Brokers.Zip(probes, CheckDisksAsync),
            CheckStorageAsync(cluster.Brokers, probes),
            .. CoordinatorTopic.All.Select(topic => CheckTopicAsync(topic, cluster.Brokers, probes)),
        ];
        foreach (Task<Finding[]> check in checks)
        {
            foreach (Finding finding in await check) yield return finding;
        }
    }

    private async Task<Finding[]> IdentifyAsync(IAdminClient admin, CancellationToken deadline)
    {
        _cluster = await admin.DescribeClusterAsync(deadline);
        return [Finding.Ok(IdentityCheck, $"The cluster {_cluster.Id} has {HumanText.FormatCount(_cluster.Brokers.Count, "broker")}.")];
    }

    private Task<ProbedPort> ProbeAsync(BrokerDescription broker) => broker.IsFenced
        ? Task.FromResult(new ProbedPort(broker.Host, broker.Port, PortKind.Unreachable))
        : new LoginProbe(properties, limit).ProbeAsync(broker.Host, broker.Port);

    private async Task<Finding[]> CheckListenerAsync(BrokerDescription broker, Task<ProbedPort> probe)
    {
        Finding listener = PortFindings.JudgeListener(broker, await probe, bootstrap);
        return (await probe).Connection?.BrokerCertificate is { } certificate
            ? [listener, SecurityFindings.JudgeCertificate(certificate, $"broker {broker.Id}")]
            : [listener];
    }

    /// <summary>Finds only old ranges for administrators. In a cluster without an authorizer, everybody is one.</summary>
    private static async Task<Finding[]> CheckPermissionsAsync(IAdminClient admin, CancellationToken deadline)
    {
        try
        {
            return (await admin.ListAuthorizedClusterOperationsAsync(deadline)).Contains(AclOperation.Alter)
                ? await OldAclRanges.FindAsync(admin, deadline)
                : [SecurityFindings.JudgePermissions(await admin.DescribeAllTopicsAsync(deadline))];
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.UnsupportedVersion)
        {
            return [];
        }
    }

    private static async Task<Finding[]> CheckQuorumAsync(IAdminClient admin, CancellationToken deadline)
    {
        try
        {
            DateTimeOffset asked = TimeProvider.System.GetUtcNow();
            MetadataQuorum quorum = await admin.DescribeMetadataQuorumAsync(deadline);
            Finding? clock = ClusterFindings.JudgeClock(quorum, asked, TimeProvider.System.GetUtcNow());
            return clock is null ? [ClusterFindings.JudgeQuorum(quorum)] : [ClusterFindings.JudgeQuorum(quorum), clock];
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.UnsupportedVersion)
        {
            return [Finding.Ok(ClusterFindings.QuorumCheck, "The cluster shows no quorum. It may use ZooKeeper.")];
        }
    }

    private async Task<Finding[]> CheckPartitionsAsync(IAdminClient admin, CancellationToken deadline) =>
        [.. ClusterFindings.JudgePartitions(await PartitionHealth.ReadAsync(admin, limit / 2, deadline))];

    private async Task<Finding[]> CheckDisksAsync(BrokerDescription broker, Task<ProbedPort> probe)
    {
        if ((await probe).Kind != PortKind.Broker) return [];
        string remedy = $"Look at the log and the disks of broker {broker.Id}.";
        return await CheckAsync(ClusterFindings.DiskCheck, remedy, async (admin, deadline) =>
        {
            var described = await admin.DescribeReplicaLogDirectoriesAsync([broker.Id], [], deadline);
            return [.. described[0].EnsureSuccess().Select(directory => ClusterFindings.JudgeDirectory(broker.Id, directory))];
        });
    }

    /// <summary>Finds nothing if all is well. A broker that is silent has failed the check of its disks.</summary>
    private async Task<Finding[]> CheckStorageAsync(IReadOnlyList<BrokerDescription> brokers, Task<ProbedPort>[] probes)
    {
        ProbedPort[] ports = await Task.WhenAll(probes);
        IEnumerable<int> reached = brokers.Where((_, i) => ports[i].Kind == PortKind.Broker).Select(static broker => broker.Id);
        return await CheckAsync(ClusterFindings.StorageCheck, LookAtLog, async (admin, deadline) =>
            [.. ClusterFindings.JudgeStorage(await StorageHealth.ReadAsync(admin, reached, limit / 2, deadline))]);
    }

    /// <summary>Only a broker itself tells its settings, so this needs one that can be reached.</summary>
    private async Task<Finding[]> CheckTopicAsync(
        CoordinatorTopic topic, IReadOnlyList<BrokerDescription> brokers, Task<ProbedPort>[] probes)
    {
        int reached = Array.FindIndex(await Task.WhenAll(probes), static probe => probe.Kind == PortKind.Broker);
        if (reached < 0) return [];
        return await CheckAsync(topic.Check, LookAtLog, async (admin, deadline) =>
        {
            if ((await admin.ListTopicsAsync(includeInternal: true, deadline)).Contains(topic.Name))
                return [Finding.Ok(topic.Check, $"{topic.Name} exists.")];
            var settings = await admin.DescribeConfigAsync(ConfigTarget.Broker(brokers[reached].Id), deadline);
            string? text = settings.GetValueOrDefault(topic.FactorSetting)?.Value;
            return int.TryParse(text, CultureInfo.InvariantCulture, out int factor) ? [topic.Judge(factor, brokers.Count)] : [];
        });
    }

    /// <summary>Runs a check, and turns its failure into a finding.</summary>
    private async Task<Finding[]> CheckAsync(string name, string remedy, Func<IAdminClient, CancellationToken, Task<Finding[]>> check)
    {
        await using KafkaClient client = properties.CreateClient<ClientConfig>(Output.Nowhere);
        using var deadline = new CancellationTokenSource(limit);
        try
        {
            return await check(client.Admin, deadline.Token);
        }
        catch (KafkaException e) when (e.Error.IsAuthorizationFailure)
        {
            return [Finding.Warning(name, e.Error.Reason, "This was not checked. Ask for the right to describe the cluster.")];
        }
        catch (KafkaException e)
        {
            return [Finding.Problem(name, e.Error.Reason, remedy)];
        }
        catch (OperationCanceledException)
        {
            return [Finding.Problem(name, $"The cluster has not answered within {HumanText.FormatDuration(limit)}.", remedy)];
        }
    }
}
