using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Registry;
using Sluice.Registry.Store;
using Sluice.Testing;
using Xunit;

namespace Sluice.RegistryTests;

/// <summary>Two registries share the topic of one broker.</summary>
public sealed class SharedTopicTests : IAsyncLifetime
{
    private const string Topic = "_schemas";

    private TestCluster _cluster = null!;
    private KafkaClient _client = null!;
    private RegistryNode _first = null!;
    private RegistryNode _second = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync();
        (_client, _first, _second) = (_cluster.CreateClient(), new RegistryNode(_cluster, "first"), new RegistryNode(_cluster));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable part in (IAsyncDisposable[])[_first, _second, _client, _cluster]) await part.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_first_change_creates_the_topic_and_each_is_seen_at_once_on_the_other_node()
    {
        Assert.Equal("[]", await _second.AskAsync("GET /subjects"));
        Assert.Empty(await _client.Admin.ListTopicsAsync());
        await _first.RegisterAsync("A");
        Assert.Equal("A", await _second.AskAsync("GET /schemas/ids/1", field: "subject"));
        await _first.AskAsync("DELETE /subjects/A");
        Assert.Equal("[]", await _second.AskAsync("GET /subjects"));
        await _first.AskAsync("DELETE /subjects/A?permanent=true");
        Assert.Equal("40403", await _second.AskAsync("GET /schemas/ids/1"));
        Assert.Equal([Topic], await _client.Admin.ListTopicsAsync(includeInternal: true));
    }

    [Fact]
    public async Task A_controller_that_fails_to_say_whether_the_topic_exists_is_asked_again()
    {
        _cluster.Faults.On(ApiKey.CreateTopics).Times(1).FailWith(ErrorCode.RequestTimedOut);
        var options = new RegistryOptions { Connect = () => _cluster.CreateClient() };
        await using var topic = new SchemaTopic(options, CancellationToken.None);
        await Assert.ThrowsAsync<IOException>(topic.LocateAsync);
    }

    [Fact]
    public async Task Only_the_controller_is_asked_while_the_topic_stays_missing()
    {
        var options = new RegistryOptions { Connect = () => _cluster.CreateClient() };
        await using var topic = new SchemaTopic(options, CancellationToken.None);
        Assert.Null(await topic.LocateAsync());
        int lookups = _cluster.Faults.Count(ApiKey.DescribeTopicPartitions);

        Assert.Null(await topic.LocateAsync());

        Assert.Equal(lookups, _cluster.Faults.Count(ApiKey.DescribeTopicPartitions));
        await _first.RegisterAsync("A");
        Assert.NotNull(await topic.LocateAsync());
    }

    [Fact]
    public async Task Nodes_that_write_at_once_give_each_id_once()
    {
        string[] ids = await Task.WhenAll(Enumerable.Range(0, 60).Select(i => (i % 2 == 0 ? _first : _second).RegisterAsync($"S{i}")));
        Assert.Equal(Enumerable.Range(1, 60), ids.Select(int.Parse).Order());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)] // A leader recognizes only the last five batches as duplicates.
    [Trait("Category", "Slow")]
    public async Task The_late_batch_of_a_paused_node_never_reaches_the_log(int meanwhile)
    {
        FaultGate gate = _cluster.Faults.On(ApiKey.Produce).FromClient("first").Times(1).Hold();
        Task<string> late = _first.RegisterAsync("Late");
        await gate.Entered;
        for (int i = 0; i < meanwhile; i++) await _second.RegisterAsync($"S{i}");
        gate.Release();

        Assert.Equal($"{meanwhile + 1}", await late);
        Assert.Single(await _cluster.Topic(Topic).ReadAsync<string>(), record => record.Key!.Contains("Late", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Taking_over_destroys_no_record_that_is_ignored()
    {
        await _client.Admin.CreateTopicAsync(Topic, 1, 1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        foreach ((string key, string value) in new[] { Samples.Stored("a", 1, 5, "'int'"), Samples.Stored("b", 1, 5, "'long'") })
            await _client.ProduceAsync(Topic, key, value);
        Assert.Equal("6", await _first.RegisterAsync("C"));
        Assert.All(await _cluster.Topic(Topic).ReadAsync<string>(), record => Assert.NotNull(record.Value));
    }

    [Fact]
    public async Task A_stranger_cannot_replace_an_acknowledged_version_and_nor_can_a_power_cut()
    {
        await _first.RegisterAsync("A");
        await _cluster.Brokers[0].CutPowerAsync();
        await _cluster.Brokers[0].StartAsync();
        (string key, string value) = Samples.Stored("A", 1, 9, "'int'");
        await _client.ProduceAsync(Topic, key, value);
        Assert.Equal("1", await _second.AskAsync("GET /subjects/A/versions/1"));
    }

    [Fact]
    public async Task A_deletion_whose_acknowledgement_is_lost_succeeds()
    {
        await _first.RegisterAsync("A");
        _cluster.Faults.On(ApiKey.Produce).Times(1).DropConnection(DropPoint.AfterProcessing);
        Assert.Equal("[1]", await _first.AskAsync("DELETE /subjects/A"));
    }

    [Fact]
    public async Task If_a_stranger_takes_the_id_first_its_record_is_restored_and_another_id_is_given()
    {
        FaultGate gate = _cluster.Faults.On(ApiKey.Produce).FromClient("first").Times(1).Hold();
        Task<string> late = _first.AskAsync("POST /subjects/a/versions", Samples.Schema("'long'"));
        await gate.Entered;
        (string key, string value) = Samples.Stored("a", 1, 1, "'int'");
        await _client.ProduceAsync(Topic, key, value);
        gate.Release();

        Assert.Equal("2", await late);
        Assert.Matches("int", (await _cluster.Topic(Topic).ReadAsync<string>()).Last(record => record.Key == key).Value);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_leader_that_expects_other_sequence_numbers_gets_a_new_epoch()
    {
        await _first.RegisterAsync("A");
        _cluster.Faults.On(ApiKey.Produce).Times(41).FailWith(ErrorCode.OutOfOrderSequenceNumber);
        Assert.Equal(("2", "3"), (await _first.RegisterAsync("B"), await _second.RegisterAsync("C")));
        Assert.Equal(1, (await _client.Admin.DescribeProducersAsync([new(Topic, 0)]))[0].Value!.Single().Epoch);
    }

    [Fact]
    public async Task A_replaced_topic_is_read_again_even_if_it_has_grown_beyond_the_old_one()
    {
        await _first.RegisterAsync("A");
        await _client.Admin.DeleteTopicAsync(Topic);
        await _second.RegisterAsync("B");
        await _second.RegisterAsync("C");
        Assert.Equal("['B','C']", await _first.AskAsync("GET /subjects"));
    }

    [Theory]
    [InlineData(2, "compact", "exactly one partition")]
    [InlineData(1, "compact,delete", "cleanup.policy=compact,delete")]
    public async Task A_topic_with_wrong_settings_is_refused(int partitions, string policy, string reason)
    {
        await _client.Admin.CreateTopicAsync(Topic, partitions, 1, new Dictionary<string, string> { ["cleanup.policy"] = policy });
        Assert.Equal("50001", await _first.RegisterAsync("A"));
        Assert.Matches(reason, await _first.AskAsync("GET /subjects", field: "message"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_empty_topic_with_the_brokers_defaults_gets_the_right_settings(int partitions)
    {
        await _client.Admin.CreateTopicAsync(Topic, partitions, 1);
        Assert.Equal(("[]", "1"), (await _first.AskAsync("GET /subjects"), await _first.RegisterAsync("A")));
        Assert.Equal("['A']", await _second.AskAsync("GET /subjects"));
        Assert.Equal("compact", (await _client.Admin.DescribeConfigAsync(ConfigTarget.Topic(Topic)))["cleanup.policy"].Value);
    }

    [Fact]
    public async Task A_topic_with_records_is_never_changed()
    {
        await _client.Admin.CreateTopicAsync(Topic, 1, 1, new Dictionary<string, string>());
        await _client.ProduceAsync<string>(Topic, """{"keytype":"NOOP","magic":0}""", null);
        Assert.Equal("50001", await _first.RegisterAsync("A"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task While_a_Confluent_registry_runs_the_topic_is_only_read()
    {
        await _first.RegisterAsync("A");
        await _client.Admin.DescribeGroupsAsync(["schema-registry"]);
        BrokerDescription broker = (await _client.Admin.DescribeClusterAsync()).Brokers[0];
        var join = new JoinGroupRequest
        {
            GroupId = "schema-registry", ProtocolType = "sr", SessionTimeoutMs = 600_000, RebalanceTimeoutMs = 600_000,
            Protocols = [new() { Name = "v0" }],
        };
        var joined = await _client.SendAsync<JoinGroupResponse>(broker, ApiKey.JoinGroup, 3, join, default);
        await _client.ProduceAsync<string>(Topic, """{"keytype":"NOOP","magic":0}""", null);
        Assert.Equal(("1", "42205"), (await _first.RegisterAsync("A"), await _first.RegisterAsync("B")));

        var leave = new LeaveGroupRequest { GroupId = join.GroupId, MemberId = joined.MemberId };
        await _client.SendAsync<LeaveGroupResponse>(broker, ApiKey.LeaveGroup, 2, leave, default);
        Assert.Equal("2", await _first.RegisterAsync("B"));
    }

    [Theory]
    [InlineData("Origin", "https://site.example", "40301")]
    [InlineData("Host", "site.example:8081", "40301")]
    [InlineData("Host", "host.docker.internal:8081", "1")]
    [InlineData("Content-Type", "text/plain", "415")]
    public async Task Web_pages_cannot_use_an_open_registry(string header, string value, string result)
    {
        _first.Headers[header] = value;
        Assert.Equal(result, await _first.RegisterAsync("A"));
    }

    [Fact]
    public async Task A_body_beyond_the_limit_is_refused() =>
        Assert.Equal("42209", await _first.AskAsync("POST /subjects/a/versions", new string(' ', 5 << 20)));

    [Fact]
    public async Task The_registry_of_a_test_has_a_port_and_meets_no_faults()
    {
        await using TestRegistry registry = _cluster.StartSchemaRegistry();
        _cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await http.PostAsync($"{registry.Url}/subjects/a%2Fb/versions", new StringContent(Samples.Record("A"), null, "application/json"));
        using var direct = new HttpClient(registry.CreateHandler());
        Assert.Equal("""["a/b"]""", await direct.GetStringAsync($"{registry.Url}/subjects"));
    }
}
