using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

public sealed class BrokerTests
{
    [Fact]
    public void The_epoch_of_a_broker_is_the_offset_of_its_registration()
    {
        var harness = new ControllerHarness();
        long offset = harness.NextOffset;
        BrokerRegistrationResponse response =
            harness.Do(harness.Controller.Brokers.Register(harness.Registration(1), 4, harness.NextOffset, harness.Now));
        Assert.Equal((0, offset), (response.ErrorCode, response.BrokerEpoch));
        Assert.True(harness.Image.Cluster.Broker(1)!.Fenced);
    }

    [Fact]
    public void A_registration_is_refused_with_the_error_code_of_Kafka()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        Assert.Equal(ErrorCode.InconsistentClusterId, Register(harness, request => request.ClusterId = "other"));
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register(harness, request => request.BrokerId = 1));
        Assert.Equal(ErrorCode.InvalidRegistration, Register(harness, request => request.LogDirs = []));
        Assert.Equal(ErrorCode.InvalidRegistration, Register(harness, request => request.LogDirs = [new Uuid(0, 1)]));
        Assert.Equal(ErrorCode.InvalidRegistration, Register(harness, request => request.LogDirs = [ControllerHarness.Directory(1)]));
        Assert.Equal(ErrorCode.InvalidRegistration, Register(harness, request => request.LogDirs = ManyDirectories()));
        Assert.Equal(ErrorCode.InvalidRegistration, Register(harness, request => request.Features.Clear()));
        Assert.Equal(ErrorCode.UnsupportedVersion, Register(harness, request => request.Features[0].MaxSupportedVersion = 29));
        Assert.Equal(ErrorCode.UnsupportedVersion, Register(harness, request => request.Features.RemoveAt(1)));
        Assert.Equal(ErrorCode.None, Register(harness, _ => { }));
    }

    [Fact]
    public void Invented_nodes_can_neither_fill_the_memory_nor_keep_the_own_broker_out()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2000);
        Assert.Equal(ErrorCode.InvalidRequest, Register(harness, request => request.BrokerId = 2001));
        var own = harness.Controller.Brokers.RegisterOwn(harness.Registration(2001), 4, harness.NextOffset, harness.Now);
        Assert.Equal(ErrorCode.None, (ErrorCode)harness.Do(own).ErrorCode);

        harness = new ControllerHarness().WithBrokers(1);
        Assert.Equal(ErrorCode.InvalidRequest, Register(harness, request => request.Rack = new string('x', 40_000)));
    }

    [Fact]
    public void A_controller_that_names_a_listener_or_feature_twice_is_refused()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        var request = new ControllerRegistrationRequest { ControllerId = 5, Listeners = [new() { Name = "C" }], Features = [] };
        request.Features.Add(new() { Name = "f", MaxSupportedVersion = 1 });
        Assert.Equal(0, harness.Controller.Brokers.RegisterController(request).Response.ErrorCode);
        request.Listeners.Add(new() { Name = "C" });
        Assert.Equal((short)ErrorCode.InvalidRequest, harness.Controller.Brokers.RegisterController(request).Response.ErrorCode);
        request.Listeners.RemoveAt(1);
        request.Features.Add(new() { Name = "f", MaxSupportedVersion = 2 });
        Assert.Equal((short)ErrorCode.InvalidRequest, harness.Controller.Brokers.RegisterController(request).Response.ErrorCode);
    }

    [Fact]
    public void A_process_that_registers_again_keeps_its_epoch_and_state()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        long epoch = harness.Image.Cluster.Broker(1)!.Epoch;
        BrokerRegistrationResponse response =
            harness.Do(harness.Controller.Brokers.Register(harness.Registration(1), 4, harness.NextOffset, harness.Now));
        Assert.Equal(epoch, response.BrokerEpoch);
        Assert.False(harness.Image.Cluster.Broker(1)!.Fenced);
    }

    [Fact]
    public void A_restarted_broker_can_register_when_its_old_session_has_ended()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        harness.Now = harness.Now.PlusMs(9_001);
        Assert.Equal(ErrorCode.None, Register(harness, request => request.BrokerId = 1));
        Assert.True(harness.Image.Cluster.Broker(1)!.Fenced);
    }

    [Fact]
    public void The_own_broker_registers_at_once_if_it_has_the_same_directories_as_before()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        BrokerRegistrationRequest request = harness.Registration(1, incarnation: 77, directories: 2);

        BrokerRegistrationResponse response =
            harness.Do(harness.Controller.Brokers.RegisterOwn(request, 4, harness.NextOffset, harness.Now));

        Assert.Equal(ErrorCode.None, (ErrorCode)response.ErrorCode);
        Assert.True(harness.Image.Cluster.Broker(1)!.Fenced);
    }

    [Fact]
    public void The_own_broker_waits_for_the_old_session_if_a_directory_is_missing()
    {
        var harness = new ControllerHarness();
        harness.Do(harness.Controller.Brokers.Register(harness.Registration(1, directories: 2), 4, harness.NextOffset, harness.Now));
        BrokerRegistrationRequest request = harness.Registration(1, incarnation: 77, directories: 1);

        Assert.Equal(
            (short)ErrorCode.DuplicateBrokerRegistration,
            harness.Controller.Brokers.RegisterOwn(request, 4, harness.NextOffset, harness.Now).Response.ErrorCode);
    }

    [Fact]
    public void A_broker_is_unfenced_only_when_it_has_seen_its_registration()
    {
        var harness = new ControllerHarness();
        harness.Do(harness.Controller.Brokers.Register(harness.Registration(1), 4, harness.NextOffset, harness.Now));
        BrokerHeartbeatResponse early = harness.Heartbeat(1, offset: 3);
        Assert.Equal((false, true), (early.IsCaughtUp, early.IsFenced));
        BrokerHeartbeatResponse late = harness.Heartbeat(1);
        Assert.Equal((true, false), (late.IsCaughtUp, late.IsFenced));
        Assert.True(harness.Image.Cluster.IsActive(1));
    }

    [Fact]
    public void A_heartbeat_with_a_wrong_epoch_is_refused()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        var request = new BrokerHeartbeatRequest { BrokerId = 1, BrokerEpoch = 999 };
        Assert.Equal((short)ErrorCode.StaleBrokerEpoch, harness.Controller.Brokers.Heartbeat(request, 0, harness.Now).Response.ErrorCode);
        request.BrokerId = 9;
        Assert.Equal((short)ErrorCode.StaleBrokerEpoch, harness.Controller.Brokers.Heartbeat(request, 0, harness.Now).Response.ErrorCode);
    }

    [Fact]
    public void Silent_brokers_are_fenced_and_their_partitions_get_other_leaders()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        harness.Assign("t", [1, 2]);
        harness.Now = harness.Now.PlusMs(8_000);
        harness.Heartbeat(2);
        harness.Now = harness.Now.PlusMs(2_000);
        harness.Append(harness.Controller.Brokers.FenceStale(harness.Now));
        Assert.Empty(harness.Controller.Brokers.FenceStale(harness.Now));
        PartitionImage partition = harness.Image.Topics.Partition("t", 0)!;
        Assert.True(harness.Image.Cluster.Broker(1)!.Fenced);
        Assert.Equal((2, 1, 1), (partition.Leader, partition.LeaderEpoch, partition.PartitionEpoch));
        Assert.Equal([2], partition.Isr);
    }

    [Fact]
    public void No_session_ends_while_the_controller_is_paused()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        harness.Now = harness.Now.PlusMs(20_000);
        harness.Controller.Sessions.Extend(19_000, harness.Now);
        Assert.Empty(harness.Controller.Brokers.FenceStale(harness.Now));
        harness.Now = harness.Now.PlusMs(8_001);
        Assert.NotEmpty(harness.Controller.Brokers.FenceStale(harness.Now));
    }

    [Fact]
    public void The_last_in_sync_replica_leads_again_when_it_returns()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        harness.Assign("t", [1]);
        harness.Heartbeat(1, fence: true);
        PartitionImage gone = harness.Image.Topics.Partition("t", 0)!;
        Assert.Equal(PartitionImage.NoLeader, gone.Leader);
        Assert.Empty(gone.Isr);
        Assert.Equal([1], gone.EligibleLeaderReplicas);
        Assert.Equal([1], gone.LastKnownElr);
        harness.Heartbeat(1);
        PartitionImage back = harness.Image.Topics.Partition("t", 0)!;
        Assert.Equal(1, back.Leader);
        Assert.Equal([1], back.Isr);
        Assert.Empty(back.EligibleLeaderReplicas);
        Assert.Empty(back.LastKnownElr);
    }

    [Fact]
    public void The_last_in_sync_replica_of_a_partition_without_a_leader_leads_again_even_after_a_crash()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        harness.Assign("t", [1, 2]);
        Uuid topic = harness.Image.Topics.Find("t")!.Id;
        harness.Append(
            [new(new PartitionChangeRecord { TopicId = topic, PartitionId = 0, Leader = PartitionImage.NoLeader, Isr = [2] }, 2)]);
        harness.Heartbeat(2, fence: true);
        harness.Now = harness.Now.PlusMs(10_000); // the controller still takes the former process for alive

        harness.Do(harness.Controller.Brokers.Register(harness.Registration(2, incarnation: 2), 4, harness.NextOffset, harness.Now));
        harness.Heartbeat(2);

        Assert.Equal(2, harness.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void A_last_leader_that_is_no_replica_any_more_does_not_lead_again()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(3);
        harness.Assign("t", [2, 3]);
        Uuid topic = harness.Image.Topics.Find("t")!.Id;
        var change = new PartitionChangeRecord
        {
            TopicId = topic, PartitionId = 0, Leader = PartitionImage.NoLeader, Isr = [], EligibleLeaderReplicas = [2], LastKnownElr = [1],
        };
        harness.Append([new(change, 2)]);
        harness.Now = harness.Now.PlusMs(10_000);

        harness.Do(harness.Controller.Brokers.Register(harness.Registration(2, incarnation: 2), 4, harness.NextOffset, harness.Now));
        Assert.Equal([2], harness.Image.Topics.Partition("t", 0)!.LastKnownElr);
        harness.Heartbeat(2);

        Assert.Equal(2, harness.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void A_partition_can_get_a_leader_again_after_eligible_leader_replicas_were_turned_off()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        harness.Assign("t", [1]);
        harness.Heartbeat(1, fence: true);
        var update = new UpdateFeaturesRequestFeatureUpdate { Feature = "eligible.leader.replicas.version", UpgradeType = 2 };

        var request = new UpdateFeaturesRequest { FeatureUpdates = [update] };
        Assert.Equal(0, harness.Do(harness.Controller.Configs.UpdateFeatures(request, 2, 1)).ErrorCode);

        Assert.Equal([1], harness.Image.Topics.Partition("t", 0)!.Isr);
        harness.Heartbeat(1);
        Assert.Equal(1, harness.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void No_replica_stays_eligible_when_eligible_leader_replicas_are_turned_off()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        harness.Assign("t", [1, 2]);
        Uuid topic = harness.Image.Topics.Find("t")!.Id;
        harness.Append([new(new PartitionChangeRecord { TopicId = topic, PartitionId = 0, Isr = [1], EligibleLeaderReplicas = [2] }, 2)]);
        var update = new UpdateFeaturesRequestFeatureUpdate { Feature = "eligible.leader.replicas.version", UpgradeType = 2 };

        harness.Do(harness.Controller.Configs.UpdateFeatures(new UpdateFeaturesRequest { FeatureUpdates = [update] }, 2, 1));

        Assert.Equal([1], harness.Image.Topics.Partition("t", 0)!.Isr);
        Assert.Empty(harness.Image.Topics.Partition("t", 0)!.EligibleLeaderReplicas);
    }

    [Fact]
    public void Without_eligible_leader_replicas_the_last_replica_stays_in_the_ISR()
    {
        ControllerHarness harness = new ControllerHarness(elr: false).WithBrokers(1);
        harness.Assign("t", [1]);
        harness.Heartbeat(1, fence: true);
        PartitionImage partition = harness.Image.Topics.Partition("t", 0)!;
        Assert.Equal(PartitionImage.NoLeader, partition.Leader);
        Assert.Equal([1], partition.Isr);
    }

    [Fact]
    public void A_broker_that_shuts_down_waits_until_others_lead_its_partitions()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        harness.Assign("t", [1, 2]);
        Assert.False(harness.Heartbeat(1, shutDown: true).ShouldShutDown);
        Assert.True(harness.Image.Cluster.Broker(1)!.InControlledShutdown);
        Assert.Equal(2, harness.Image.Topics.Partition("t", 0)!.Leader);
        Assert.False(harness.Heartbeat(1, shutDown: true).ShouldShutDown);
        harness.Heartbeat(2, offset: harness.NextOffset - 2);
        Assert.False(harness.Heartbeat(1, shutDown: true).ShouldShutDown);
        harness.Heartbeat(2);
        Assert.True(harness.Heartbeat(1, shutDown: true).ShouldShutDown);
    }

    [Fact]
    public void A_broker_without_leaders_shuts_down_at_once()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(2);
        Assert.True(harness.Heartbeat(1, shutDown: true).ShouldShutDown);
        Assert.True(harness.Image.Cluster.Broker(1)!.Fenced);
    }

    [Fact]
    public void A_feature_depends_on_the_last_metadata_version_in_the_request()
    {
        ControllerHarness harness = new ControllerHarness(metadataVersion: 7, elr: false).WithBrokers(1);
        (string Name, short Level)[] levels = [("metadata.version", 30), ("eligible.leader.replicas.version", 1), ("metadata.version", 8)];
        var request = new UpdateFeaturesRequest
        {
            FeatureUpdates = [.. levels.Select(static one => new UpdateFeaturesRequestFeatureUpdate
            {
                Feature = one.Name, MaxVersionLevel = one.Level, UpgradeType = 1,
            })],
        };

        Assert.Empty(harness.Controller.Configs.UpdateFeatures(request, 2, 1).Records);
    }

    [Fact]
    public void New_partitions_are_spread_over_racks_even_if_one_is_down()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(3, "a", "b");
        harness.Heartbeat(2, fence: true);

        harness.Create("t", partitions: 6, replicas: 2);

        Assert.All(harness.Image.Topics.Find("t")!.Partitions, static partition => Assert.Equal(2, partition.Replicas[1]));
    }

    [Fact]
    public void A_partition_can_be_reassigned_only_once_in_a_request()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(3);
        harness.Assign("t", [1, 2]);
        var request = new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = "t", Partitions = [new() { Replicas = [3] }, new() { Replicas = [1] }] }],
        };

        AlterPartitionReassignmentsResponse response = harness.Do(harness.Controller.Topics.AlterReassignments(request));

        Assert.Equal([0, (short)ErrorCode.InvalidRequest], response.Responses[0].Partitions.Select(static one => one.ErrorCode));
        Assert.Equal([3, 1, 2], harness.Image.Topics.Partition("t", 0)!.Replicas);
    }

    [Fact]
    public void Unregistering_an_unknown_broker_fails()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        UnregisterBrokerResponse response = harness.Controller.Brokers.Unregister(new UnregisterBrokerRequest { BrokerId = 99 }).Response;
        Assert.Equal((short)ErrorCode.BrokerIdNotRegistered, response.ErrorCode);
        Assert.Equal("Broker ID 99 is not currently registered", response.ErrorMessage);
        harness.Do(harness.Controller.Brokers.Unregister(new UnregisterBrokerRequest { BrokerId = 1 }));
        Assert.Null(harness.Image.Cluster.Broker(1));
    }

    [Fact]
    public void Blocks_of_producer_ids_never_overlap()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        var request = new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = harness.Image.Cluster.Broker(1)!.Epoch };
        Assert.Equal(0, harness.Do(harness.Controller.Brokers.AllocateProducerIds(request)).ProducerIdStart);
        AllocateProducerIdsResponse second = harness.Do(harness.Controller.Brokers.AllocateProducerIds(request));
        Assert.Equal((1000, 1000), (second.ProducerIdStart, second.ProducerIdLen));
        request.BrokerEpoch++;
        Assert.Equal((short)ErrorCode.StaleBrokerEpoch, harness.Controller.Brokers.AllocateProducerIds(request).Response.ErrorCode);
    }

    [Fact]
    public void Changes_of_a_registration_use_the_lowest_version_that_holds_them()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        MetadataRecord unfence = Assert.Single(harness.Log, record => record.Message is BrokerRegistrationChangeRecord);
        Assert.Equal(0, unfence.Version);
    }

    private static List<Uuid> ManyDirectories() => [.. Enumerable.Range(1, 1_001).Select(static n => ControllerHarness.Directory(2, n))];

    private static ErrorCode Register(ControllerHarness harness, Action<BrokerRegistrationRequest> change)
    {
        BrokerRegistrationRequest request = harness.Registration(2, incarnation: 77);
        change(request);
        return (ErrorCode)harness.Do(harness.Controller.Brokers.Register(request, 4, harness.NextOffset, harness.Now)).ErrorCode;
    }
}
