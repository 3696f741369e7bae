using Sluice.Metadata;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

public sealed class ReplicationGrowthTests
{
    private const string Grows = "sluice.replication.growth.enable=true";
    private const string Minimum = "min.insync.replicas";
    private const string Offsets = InternalTopics.Offsets;

    private ControllerHarness _harness = new();
    private string _fileOfBrokers = "";

    [Theory]
    [InlineData("", "", 1, 1)]
    [InlineData("", "", 2, 2)]
    [InlineData("", "", 5, 3)]
    [InlineData("default.replication.factor=1", "", 5, 1)]
    [InlineData("default.replication.factor=4", "", 5, 4)]
    [InlineData("", "default.replication.factor=1", 5, 1)]
    [InlineData("", "default.replication.factor=3", 2, 2)]
    [InlineData(Grows + " default.replication.factor=1", "default.replication.factor=1", 5, 3)]
    public void A_topic_gets_a_replica_for_each_broker_up_to_three_unless_somebody_has_set_a_factor(
        string ofController, string ofBrokers, int brokers, int factor)
    {
        Start(brokers, ofController, ofBrokers);

        Assert.Equal(factor, _harness.Create("default", replicas: -1).ReplicationFactor);
        Assert.Equal(1, _harness.Create("explicit", replicas: 1).ReplicationFactor);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(Grows, 3)]
    public void The_factor_of_a_new_internal_topic_is_raised_only_in_a_cluster_that_began_small(string file, int factor)
    {
        Start(3, file);

        Assert.Equal(factor, _harness.Create(Offsets, replicas: 1).ReplicationFactor);
    }

    [Fact]
    public void A_fenced_broker_counts_for_new_topics_only_if_it_has_replicas()
    {
        Start(3);
        _harness.Assign("old", [1, 2]);

        _harness.Heartbeat(2, fence: true);
        _harness.Heartbeat(3, fence: true);

        Assert.Equal(2, _harness.Create("new", replicas: -1).ReplicationFactor);
    }

    [Fact]
    public void The_first_topic_of_a_cluster_counts_the_brokers_that_are_still_starting()
    {
        Start(1);
        Register(2);
        Register(3);

        Assert.Equal(3, _harness.Create("first", replicas: -1).ReplicationFactor);
        Assert.Equal(2, MinimumOf("first"));
    }

    [Theory]
    [InlineData(false, 30, 1)]
    [InlineData(true, 30, 3)]
    [InlineData(true, 3600, 1)]
    public void A_topic_grows_only_if_it_was_created_shortly_before_brokers_that_were_expected(bool isExpected, int seconds, int factor)
    {
        Start(1);
        _harness.Create("explicit", replicas: 1);
        if (isExpected) Register(2);
        _harness.Create("early", replicas: -1);
        Pass(seconds);

        Join(2, 3);
        Pass(30);

        Assert.Equal((factor, 1), (FactorOf("early"), FactorOf("explicit")));
    }

    [Theory]
    [InlineData("", "", 2, 1)]
    [InlineData("", "", 3, 2)]
    [InlineData("min.insync.replicas=1", "", 3, 1)]
    [InlineData("min.insync.replicas=3", "", 3, 3)]
    [InlineData("", "min.insync.replicas=1", 3, 1)]
    [InlineData(Grows + " min.insync.replicas=1", "min.insync.replicas=1", 3, 2)]
    public void The_minimum_becomes_two_with_the_third_broker_unless_somebody_has_set_it(
        string ofController, string ofBrokers, int brokers, int minimum)
    {
        Start(brokers, ofController, ofBrokers);

        Pass(1);

        Assert.Equal(minimum, MinimumOf("any"));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Grows + " min.insync.replicas=1")]
    public void A_minimum_that_an_operator_lowers_stays(string file)
    {
        Start(3, file);
        Pass(1);

        SetMinimumOfCluster("1");
        _harness.FailOver();
        Pass(3);

        Assert.Equal(1, MinimumOf("any"));
    }

    [Fact]
    public void A_cluster_that_has_stored_a_plain_minimum_of_one_keeps_it()
    {
        Start(1);
        SetMinimumOfCluster("1");

        Join(2, 3);
        Pass(3);

        Assert.Equal(1, MinimumOf("any"));
    }

    [Fact]
    public void Topics_with_fewer_than_three_replicas_need_only_one_and_that_is_described_as_a_default()
    {
        Start(2);
        _harness.Create("older", replicas: 2);
        Join(3);

        _harness.Create("newer", replicas: 2);
        _harness.Create("strict", 1, 2, (Minimum, "2"));
        _harness.Create("single", replicas: 1);

        Assert.Equal([2, 1, 1, 2, 1], ((string[])["any", "older", "newer", "strict", "single"]).Select(MinimumOf));
        ConfigEntry described = ConfigDescriber.Topic("newer", _harness.Controller.View.Layers, new HashSet<string> { Minimum })[0];
        Assert.Equal(("1", ConfigSource.Default), (described.Value, described.Source));
        ConfigEntry ofCluster = Assert.Single(ConfigDescriber.ClusterDefault(_harness.Controller.View.Layers, null));
        Assert.Equal(("2", ConfigSource.Default), (ofCluster.Value, ofCluster.Source));
    }

    [Theory]
    [InlineData(2, 2), InlineData(3, 2), InlineData(3, 3)]
    public void A_minimum_in_the_files_of_the_brokers_counts_from_the_first_topic_on(int brokers, int minimum)
    {
        Start(brokers, ofBrokers: $"{Minimum}={minimum}");

        _harness.Create("t", replicas: 2);

        Assert.Equal((minimum, minimum), (MinimumOf("any"), MinimumOf("t")));
    }

    [Fact]
    public void A_minimum_that_is_added_to_the_files_replaces_a_chosen_one_but_not_one_that_was_set_for_the_cluster()
    {
        Start(3);
        _harness.Create("t", replicas: 2);

        _fileOfBrokers = $"{Minimum}=2";
        Pass(2);
        Assert.Equal(2, MinimumOf("t"));

        SetMinimumOfCluster("1");
        Pass(2);
        Assert.Equal(1, MinimumOf("t"));
    }

    [Theory]
    [InlineData(1), InlineData(3)]
    public void Under_a_dedicated_controller_the_provisional_factors_of_the_brokers_do_not_pin_an_internal_topic(int brokersAtFirst)
    {
        Start(brokersAtFirst, ofBrokers: $"{Grows} offsets.topic.replication.factor=1");
        _harness.Create(Offsets, replicas: 1);
        Pass(1);

        Join(2, 3);
        Pass(30);

        Assert.Equal(3, FactorOf(Offsets));
    }

    [Fact]
    public void The_minimum_of_a_topic_follows_its_replicas_unless_it_is_set()
    {
        Start(3);
        _harness.Assign("t", [1, 2, 3]);
        _harness.Create("set", 1, 3, (Minimum, "1"));

        Reassign("t", 1, 2);
        Pass(1);
        Assert.Equal(1, MinimumOf("t"));

        Reassign("t", 1, 2, 3);
        Pass(1);
        Assert.Equal(1, MinimumOf("t"));

        CatchUp("t");
        Pass(1);
        Assert.Equal((2, 1), (MinimumOf("t"), MinimumOf("set")));
    }

    [Fact]
    public void A_minimum_that_is_set_for_the_cluster_applies_to_topics_with_two_replicas_too()
    {
        Start(3);
        _harness.Create("t", replicas: 2);

        SetMinimumOfCluster("2");
        Pass(1);

        Assert.Equal(2, MinimumOf("t"));
    }

    [Theory]
    [InlineData(Offsets, "", "", 3)]
    [InlineData(Offsets, "offsets.topic.replication.factor=1", "", 1)]
    [InlineData(Offsets, "", "offsets.topic.replication.factor=1", 1)]
    [InlineData(Offsets, Grows, "offsets.topic.replication.factor=1", 3)]
    [InlineData(InternalTopics.Transactions, "", "offsets.topic.replication.factor=1", 3)]
    [InlineData(InternalTopics.Transactions, "", "transaction.state.log.replication.factor=1", 1)]
    [InlineData(InternalTopics.ShareStates, "", "", 3)]
    [InlineData(InternalTopics.ShareStates, "", "share.coordinator.state.topic.replication.factor=1", 1)]
    [InlineData("_schemas", Grows, "", 3)]
    [InlineData("_schemas", "", "", 1)]
    [InlineData("orders", Grows, "", 1)]
    public void Internal_topics_grow_with_the_cluster_unless_their_factor_is_set(
        string topic, string ofController, string ofBrokers, int factor)
    {
        Start(1, ofController, ofBrokers);
        _harness.Create(topic, partitions: 3);

        Join(2, 3, 4);
        Pass(30);

        Assert.All(_harness.Image.Topics.Find(topic)!.Partitions, partition => Assert.Equal(factor, partition.Replicas.Length));
    }

    [Fact]
    public void The_topic_of_the_registry_gets_a_minimum_of_two_with_its_third_replica()
    {
        Start(1);
        _harness.Create("_schemas", 1, 1, (Minimum, "1"));

        Join(2);
        Pass(30);
        CatchUp("_schemas");
        Assert.Equal((2, 1), (FactorOf("_schemas"), MinimumOf("_schemas")));

        Join(3);
        Pass(30);
        Assert.Equal((3, 2), (FactorOf("_schemas"), MinimumOf("_schemas")));
    }

    [Fact]
    public void A_topic_gets_no_second_replica_if_its_writes_would_then_need_both()
    {
        Start(1, "min.insync.replicas=2");
        _harness.Create(Offsets);

        Join(2);
        Pass(30);

        Assert.Equal(1, FactorOf(Offsets));
    }

    [Fact]
    public void Nothing_grows_while_a_broker_does_not_tell_what_its_file_says()
    {
        Start(1);
        _harness.Create(Offsets);
        Join(2, 3);

        _harness.Heartbeat(3);
        for (int second = 0; second < 30; second++) Turn();

        Assert.Equal((1, 1), (FactorOf(Offsets), MinimumOf(Offsets)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lower_factor_that_somebody_gives_to_an_internal_topic_stays_under_the_next_controller(bool isAtCreation)
    {
        Start(3);
        _harness.Assign(Offsets, isAtCreation ? [1, 2] : [1, 2, 3]);
        if (!isAtCreation) Reassign(Offsets, 1, 2);
        Pass(1);

        _harness.FailOver();
        Pass(30);

        Assert.Equal(2, FactorOf(Offsets));
    }

    [Theory]
    [InlineData(false, 15)]
    [InlineData(true, 25)]
    public void Copies_begin_once_fifteen_seconds_have_passed_without_a_new_broker_or_a_reassignment(bool reassigns, int calmAfter)
    {
        Start(1);
        _harness.Create(Offsets);
        _harness.Assign("t", [1]);
        Pass(20);
        Join(2, 3);
        Pass(11);
        if (reassigns) Reassign("t", 2);

        Pass(calmAfter - 11);

        Assert.Equal(1, FactorOf(Offsets));
        Assert.Equal([Offsets], Turn());
        Assert.Equal((3, 0), (FactorOf(Offsets), Turn().Length));
    }

    [Fact]
    public void At_most_fifty_partitions_copy_at_a_time_and_only_to_brokers_that_work()
    {
        Start(1);
        _harness.Create(Offsets, partitions: 60);
        Join(2, 3);
        Register(4);
        Pass(30);
        Assert.Equal(50, CountGrown());

        CatchUp(Offsets);
        Pass(5);

        Assert.Equal((51, 0), (CountGrown(), _harness.Image.Topics.CountReplicas(4)));

        int CountGrown() => _harness.Image.Topics.Find(Offsets)!.Partitions.Count(static partition => partition.Replicas.Length == 3);
    }

    [Theory]
    [InlineData("one controller", 1)]
    [InlineData("two controllers", 3)]
    [InlineData("dedicated controller", 3)]
    [InlineData("two controllers and an explicit factor", 1)]
    [InlineData("two controllers and a small start", 1)]
    [InlineData("two controllers and a reassignment", 1)]
    [InlineData("two controllers and a late failover", 3)]
    public void Several_controllers_or_a_dedicated_one_show_that_brokers_are_expected(string cluster, int factor)
    {
        Start(0, Has("small") ? Grows : "");
        if (Has("failover")) _harness.Now = _harness.Now.PlusMs(7_200_000);
        if (Has("failover")) _harness.FailOver();
        int broker = Has("dedicated") ? 2 : 1;
        Join(broker);
        for (int id = 1; id <= (Has("two") ? 2 : 1); id++)
            _harness.Do(_harness.Controller.Brokers.RegisterController(new() { ControllerId = id, Listeners = [new() { Name = "C" }] }));
        _harness.Create("t", replicas: (short)(Has("explicit") ? 1 : -1));
        if (Has("reassignment")) Reassign("t", broker);

        Join(3, 4);
        Pass(30);

        Assert.Equal(factor, FactorOf("t"));

        bool Has(string word) => cluster.Contains(word, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3_599, 3)]
    [InlineData(3_600, 1)]
    public void An_early_topic_is_forgotten_after_an_hour_or_with_its_deletion(int seconds, int factor)
    {
        Start(1);
        _harness.Create("first");
        Register(2);
        _harness.Create("early", replicas: -1);
        _harness.Append([MetadataRecord.V0(new RemoveTopicRecord { TopicId = _harness.Create("deleted", replicas: -1).TopicId })]);
        _harness.Now = _harness.Now.PlusMs((seconds - 16) * 1000);

        Join(2, 3);
        Pass(16);

        Assert.Equal(factor, FactorOf("early"));
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3, 4 }, new[] { 1, 2, 3 }, false)]
    [InlineData(new[] { 1, 2 }, new[] { 3, 4 }, false)]
    [InlineData(new[] { 1, 2, 3 }, new[] { 1, 2 }, true)]
    [InlineData(new[] { 1, 2, 3 }, new[] { 1, 4 }, true)]
    public void Only_a_reassignment_to_fewer_than_three_and_fewer_than_before_excludes_a_topic(int[] before, int[] after, bool isExcluded)
    {
        Start(before.Length);
        _harness.Assign(Offsets, before);
        Pass(1);
        Join(3, 4);

        Reassign(Offsets, after);
        Pass(1);

        Assert.Equal(isExcluded ? [Offsets] : [], _harness.Controller.View.Layers.List(ReplicationGrowth.ExcludeSetting));
    }

    [Theory]
    [InlineData(Grows, "1", 2)]
    [InlineData(Grows, "3", 3)]
    [InlineData("", "1", 1)]
    public void An_internal_topic_that_grows_loses_only_a_provisional_minimum(string file, string minimum, int expected)
    {
        Start(1, file);
        _harness.Create(Offsets, 1, 1, (Minimum, minimum));

        Join(2, 3);
        Pass(30);

        Assert.Equal(expected, MinimumOf(Offsets));
    }

    [Fact]
    public void A_turn_changes_the_minimums_of_500_topics_and_the_cluster_waits_for_the_last()
    {
        Start(2);
        for (int i = 0; i < 501; i++) _harness.Create($"t{i}", replicas: 2);
        Join(3);

        Assert.Equal([(500, 1), (2, 2), (0, 2), (0, 2)], Enumerable.Range(0, 4).Select(_ => Advance()));
        SetMinimumOfCluster("3");
        Assert.Equal([(500, 3), (1, 3), (0, 3)], Enumerable.Range(0, 3).Select(_ => Advance()));

        (int Records, int Minimum) Advance()
        {
            IReadOnlyList<MetadataRecord> records = _harness.Controller.Minimums.Advance(_harness.Controller.View);
            _harness.Append(records);
            return (records.Count(static record => record.Message is ConfigRecord), MinimumOf("any"));
        }
    }

    [Fact]
    public void The_highest_factor_and_the_highest_minimum_of_all_files_count()
    {
        Start(1, "default.replication.factor=2", $"default.replication.factor=1 {Minimum}=3");

        Assert.Equal(new StatedReplication(2, 3, FixedReplication.None), StatedReplication.Of(_harness.Controller.View));
    }

    [Fact]
    public void The_factor_in_the_file_of_the_controller_beats_those_of_the_brokers_and_no_factor_is_below_one()
    {
        Start(0);
        Assert.Equal(1, DefaultFactors.Possible(_harness.Image, beganSmall: false));
        Start(3, "default.replication.factor=1", "default.replication.factor=3");

        Assert.Equal(1, _harness.Create("t", replicas: -1).ReplicationFactor);
        Assert.Equal((2, 3, 4), (ReplicationGrowth.Raise(1, 2), ReplicationGrowth.Raise(1, 9), ReplicationGrowth.Raise(4, 1)));
    }

    [Fact]
    public void A_topic_that_is_only_validated_raises_no_minimum()
    {
        Start(3);
        var topic = new CreateTopicsRequestTopic { Name = "t", NumPartitions = 1, ReplicationFactor = 1 };

        Assert.Empty(_harness.Controller.Topics.Create(new() { ValidateOnly = true, Topics = [topic] }, _harness.Random).Records);
    }

    [Fact]
    public void A_chosen_minimum_is_its_own_synonym_and_makes_no_other_setting_a_default()
    {
        Start(3);
        _harness.Create("t", replicas: 2);
        _harness.Append([ConfigRecords.Change(ConfigResource.ClusterDefault, "log.retention.ms", "5")]);
        BrokerConfigLayers layers = _harness.Controller.View.Layers;

        Assert.Equal(
            [
                new(Minimum, "1", ConfigSource.Default), new("log.retention.ms", "5", ConfigSource.DynamicDefaultBroker),
                new(Minimum, "2", ConfigSource.Default),
            ],
            ConfigDescriber.Topic("t", layers, new HashSet<string> { Minimum }).Concat(ConfigDescriber.ClusterDefault(layers, null))
                .SelectMany(static entry => entry.Synonyms));
    }

    [Fact]
    public void An_internal_topic_that_has_grown_is_excluded_when_somebody_takes_it_back_to_its_first_factor()
    {
        Start(2);
        _harness.Assign(Offsets, [1, 2]);
        Pass(1);
        Join(3);
        Pass(16);
        CatchUp(Offsets);

        Reassign(Offsets, 1, 2);
        Pass(1);

        Assert.Equal([Offsets], _harness.Controller.View.Layers.List(ReplicationGrowth.ExcludeSetting));
    }

    [Fact]
    public void A_partition_without_a_leader_does_not_grow()
    {
        Start(1);
        _harness.Create(Offsets);
        Join(2, 3, 4);
        _harness.Heartbeat(1, fence: true);

        Pass(16);

        Assert.Equal(1, FactorOf(Offsets));
    }

    [Fact]
    public void A_chosen_minimum_does_not_count_against_the_records_that_a_request_may_have()
    {
        Start(3);
        int partitions = ControllerView.MaxRecordsPerOperation - 1;
        var topic = new CreateTopicsRequestTopic { Name = "t", NumPartitions = partitions, ReplicationFactor = 1 };

        var result = _harness.Controller.Topics.Create(new() { Topics = [topic] }, _harness.Random);

        Assert.Equal(0, result.Response.Topics[0].ErrorCode);
        Assert.Contains(result.Records, static record => record.Message is ConfigRecord { ResourceName: "t", Value: ChosenMinimum.One });
    }

    private static Dictionary<string, string> Parse(string file) => file.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static line => line.Split('=')).ToDictionary(static parts => parts[0], static parts => parts[1]);

    private void Start(int brokers, string ofController = "", string ofBrokers = "")
    {
        (_harness, _fileOfBrokers) = (new ControllerHarness(Parse(ofController)), ofBrokers);
        Join([.. Enumerable.Range(1, brokers)]);
    }

    private void Register(int id) =>
        _harness.Do(_harness.Controller.Brokers.Register(_harness.Registration(id), 4, _harness.NextOffset, _harness.Now));

    private void Join(params int[] ids)
    {
        foreach (int id in ids)
        {
            if (_harness.Image.Cluster.Broker(id) is null) Register(id);
            Tell(id);
        }
    }

    private void Tell(int id)
    {
        var stated = StatedReplication.Read(new BrokerConfigLayers(ConfigsImage.Empty, id, Parse(_fileOfBrokers)));
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = _harness.Image.Cluster.Broker(id)!.Epoch,
            CurrentMetadataOffset = _harness.NextOffset,
            DefaultFactor = stated.DefaultFactor,
            MinInSyncReplicas = stated.Minimum,
            FixedReplication = (int)stated.Fixed,
        };
        _harness.Do(_harness.Controller.Brokers.Heartbeat(request, _harness.NextOffset, _harness.Now));
    }

    private void Pass(int seconds)
    {
        foreach (int id in _harness.Image.Cluster.Brokers.Keys.Where(_harness.Image.Cluster.IsActive)) Tell(id);
        for (int second = 0; second < seconds; second++) Turn();
    }

    /// <summary>Returns the topics that begin to grow.</summary>
    private string[] Turn()
    {
        _harness.Now = _harness.Now.PlusMs(1000);
        (IReadOnlyList<MetadataRecord> records, string[] topics) = _harness.Controller.Growth.Advance(_harness.Now);
        _harness.Append(records);
        _harness.Append(_harness.Controller.Minimums.Advance(_harness.Controller.View));
        return topics;
    }

    private void SetMinimumOfCluster(string value) =>
        _harness.Append([ConfigRecords.Change(ConfigResource.ClusterDefault, Minimum, value)]);

    private void Reassign(string topic, params int[] replicas) => _harness.Do(_harness.Controller.Topics.AlterReassignments(new()
    {
        AllowReplicationFactorChange = true, Topics = [new() { Name = topic, Partitions = [new() { Replicas = [.. replicas] }] }],
    }));

    private void CatchUp(string name)
    {
        TopicImage topic = _harness.Image.Topics.Find(name)!;
        PartitionImage before = topic.Partitions[0];
        var change = new PartitionChange(_harness.Controller.View, name, topic.Id, 0, before) { TargetIsr = [.. before.Replicas] };
        if (change.Build() is { } record) _harness.Append([record]);
    }

    private int FactorOf(string topic) => _harness.Image.Topics.Partition(topic, 0)!.Replicas.Length;

    private int MinimumOf(string topic) => _harness.Controller.View.MinInSyncReplicas(topic);
}
