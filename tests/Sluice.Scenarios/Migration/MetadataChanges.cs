namespace Sluice.Scenarios.Migration;

/// <summary>
/// Changes topics, users, ACLs, quotas and settings after each restart, and checks that the earlier changes are still there.
/// </summary>
internal sealed class MetadataChanges(SecuredCluster cluster)
{
    private const string Setting = "retention.bytes";
    private const string Version = "metadata.version";

    private int _steps;
    private short _level;
    private short _highestLevel;

    private IAdminClient Admin => cluster.Admin;

    /// <summary>Must be called while only Kafka runs. A level that only Sluice has would close the way back.</summary>
    public async Task ReadLevelsAsync() => (_level, _, _highestLevel) = (await Admin.DescribeFeaturesAsync()).Features[Version];

    public async Task MakeAsync()
    {
        await CheckAsync();
        if (_steps > 0) await Admin.DeleteTopicAsync($"step-{_steps}");
        string name = $"step-{++_steps}";
        await Admin.SetScramCredentialAsync(name, SaslMechanism.ScramSha256, SecuredCluster.Password);
        await Admin.CreateAclAsync(new($"User:{name}", AclOperation.All, AclResourceType.Topic, name));
        await Admin.AlterClientQuotasAsync(new(User: name), new Dictionary<string, double?> { ["producer_byte_rate"] = 1e6 });
        await Admin.AlterConfigAsync(ConfigTarget.AllBrokers, [ConfigChange.Set("log.retention.ms", $"{_steps}000000000")]);
        Expect((await Admin.DescribeFeaturesAsync()).Features[Version].Current <= _level, "the level has risen by itself");
        if (_level < _highestLevel) await Admin.UpdateFeaturesAsync(new Dictionary<string, short> { [Version] = ++_level });
        await cluster.WaitForMetadataAsync();

        // A broker that has fetched the new user refuses its login until it has applied the record too.
        await cluster.WaitUntilAsync("all brokers have applied the changes", AllBrokersHaveSettingAsync);

        // The broker must forward the user's principal. A controller of Kafka responds with another error while it loads its ACLs.
        await using KafkaClient user = cluster.Connect(name);
        await cluster.WaitUntilAsync("a forbidden topic is refused", async () =>
        {
            Error? error = (await user.Admin.CreateTopicsAsync([new NewTopic("forbidden")]))[0].Error;
            Expect(error is not null, "a forbidden topic was created");
            return error?.Code == ErrorCode.TopicAuthorizationFailed;
        });
        Expect((await user.Admin.CreateDelegationTokenAsync()).Owner.Name == name, "a token has the wrong owner");
        await user.Admin.CreateTopicAsync(name, partitions: 1, replicationFactor: 1);
        await user.ProduceAsync(name, name);
        await user.Admin.CreatePartitionsAsync(name, 2);
        await user.Admin.AlterConfigAsync(ConfigTarget.Topic(name), [ConfigChange.Set(Setting, $"{_steps}000000")]);
        int[] all = [.. cluster.Brokers.Select(static node => node.Id)];
        var moves = Enumerable.Range(0, 2).ToDictionary(i => new TopicPartition(name, i), IReadOnlyList<int>? (_) => all);
        foreach (AdminResult<TopicPartition> move in await Admin.AlterPartitionReassignmentsAsync(moves)) move.EnsureSuccess();
        await cluster.WaitUntilAsync("replicas have moved", async () => (await Admin.ListPartitionReassignmentsAsync()).Count == 0);
    }

    private static void Expect(bool condition, string problem)
    {
        if (!condition) throw new InvalidOperationException($"The metadata is wrong: {problem}.");
    }

    private static bool IsOfStep(string? name) => name?.StartsWith("step-", StringComparison.Ordinal) == true;

    private async Task CheckAsync()
    {
        if (_steps == 0) return;
        string last = $"step-{_steps}";
        Expect((await Admin.ListTopicsAsync()).Where(IsOfStep).SequenceEqual([last]), "topics were lost, or have come back");
        Expect((await Admin.DescribeConfigAsync(ConfigTarget.Topic(last)))[Setting].Value == $"{_steps}000000", "a setting was lost");
        Expect((await Admin.ListScramCredentialsAsync()).Count(static one => IsOfStep(one.User)) == _steps, "users were lost");
        Expect((await Admin.ListAclsAsync()).Count(static one => IsOfStep(one.ResourceName)) == _steps, "ACLs were lost");
        Expect((await Admin.DescribeClientQuotasAsync()).Count == _steps, "quotas were lost");
        Expect((await Admin.ListDelegationTokensAsync()).Count == _steps, "tokens were lost");
        Expect(await AllBrokersHaveSettingAsync(), "a broker lacks a setting");
    }

    private async Task<bool> AllBrokersHaveSettingAsync() =>
        (await Admin.DescribeConfigsAsync(cluster.Brokers.Select(static node => ConfigTarget.Broker(node.Id))))
        .All(broker => broker.EnsureSuccess()["log.retention.ms"].Value == $"{_steps}000000000");
}
