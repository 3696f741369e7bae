using Sluice.Cli.Containers.Images;
using Sluice.OperationsTests.Deployment;
using Xunit;
using static Sluice.OperationsTests.Deployment.FakeContainer;

namespace Sluice.CliTests.Containers;

/// <summary>Where the image keeps the data.</summary>
public sealed class ImageDataTests
{
    private const string ZooKeeper = "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181";

    [Theory]
    [InlineData("/var/lib/kafka/data")]
    [InlineData("/var/lib/kafka/data", "/var/lib/kafka/data", "/tmp", "/kafka")]
    [InlineData("/var/lib/kafka/kafka-logs", "/var/lib/kafka")]
    [InlineData("/bitnami/kafka/data", "/bitnami")]
    [InlineData("/bitnami/kafka/data", "/bitnami/kafka")]
    [InlineData("/var/lib/kafka/data", "/bitnami/kafka/config")]
    [InlineData("/kafka/kafka-logs", "/kafka")]
    [InlineData("/kafka/kafka-logs-kafka", "/kafka/kafka-logs-kafka")]
    [InlineData("/tmp/kafka-logs", "/tmp/kafka-logs")]
    [InlineData("/tmp/kraft-combined-logs", "/tmp")]
    public void A_new_cluster_goes_to_the_volume(string folder, params string[] volumes) =>
        Assert.Equal(folder, new FakeContainer(ZooKeeper).WithVolumes(volumes).Setting("log.dirs"));

    [Theory]
    [InlineData("/tmp/kafka-logs")]
    [InlineData("/tmp/kraft-combined-logs")]
    [InlineData("/var/lib/kafka/data")]
    [InlineData("/bitnami/kafka/data")]
    [InlineData("/kafka/kafka-logs-0a1b2c")]
    public void A_cluster_in_the_place_of_any_image_is_found_and_keeps_its_id(string folder)
    {
        ImagePlan plan = new FakeContainer([.. KRaft, "CLUSTER_ID=new"]).WithVolumes("/var/lib/kafka/data").WithCluster(folder).Translate();
        Assert.Equal(folder, plan.Settings.ToDictionary()["log.dirs"]);
        Assert.Equal(["--cluster-id=old"], plan.FormatFlags);
    }

    [Fact]
    public void The_volume_of_wurstmeister_still_counts_when_ZooKeeper_is_removed()
    {
        Assert.Equal("/kafka/kafka-logs", new FakeContainer("KAFKA_BROKER_ID=5").WithVolumes("/kafka").Setting("log.dirs"));
        Assert.Equal("/var/lib/kafka/data", new FakeContainer(KRaft).WithVolumes("/kafka").Setting("log.dirs"));
    }

    [Fact]
    public void A_broker_that_already_is_a_cluster_is_not_taken_for_one_of_several()
    {
        var container = new FakeContainer(ZooKeeper, "KAFKA_DEFAULT_REPLICATION_FACTOR=3");
        Assert.Equal(["--cluster-id=old"], container.WithCluster("/var/lib/kafka/data", node: 1).Translate().FormatFlags);
    }

    [Fact]
    public void A_tmp_in_memory_keeps_no_data() => Assert.Equal([new("/tmp", false), new("/bitnami")],
        Volume.ParseAll("6 1 0:3 / /tmp rw - tmpfs tmpfs rw\n7 1 0:4 / /bitnami rw - tmpfs tmpfs rw"));

    [Fact]
    public void Of_two_clusters_the_user_must_choose()
    {
        string refusal = new FakeContainer(KRaft).WithCluster("/tmp/kafka-logs").WithCluster("/var/lib/kafka/data").Refusal();
        Assert.Contains("/tmp/kafka-logs, /var/lib/kafka/data. Set KAFKA_LOG_DIRS", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/var/lib/kafka/data", "/var/lib/kafka/data", "KAFKA_LOG_DIRS=/tmp/kraft-combined-logs")]
    [InlineData("/var/lib/kafka/data", "/var/lib/kafka/data", "KAFKA_LOG_DIRS=/var/lib/kafka/data/logs")]
    [InlineData("/data", "/data/kafka/logs", "KAFKA_LOG_DIRS=/data/kafka/log")]
    [InlineData("/mnt/disk", "/mnt/disk/kafka", "KAFKA_LOG_DIRS=")]
    public void No_cluster_is_founded_beside_a_volume_that_has_one(string volume, string folder, string variable)
    {
        string refusal = new FakeContainer([.. KRaft, variable]).WithVolumes(volume).WithCluster(folder).Refusal();
        Assert.Contains($"set KAFKA_LOG_DIRS={folder}.", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_nodes_of_a_cluster_may_share_a_volume()
    {
        var container = new FakeContainer([.. KRaft, "KAFKA_LOG_DIRS=/data/7/", "CLUSTER_ID=old"]);
        Assert.Equal("/data/7/", container.WithVolumes("/data").WithCluster("/data/8", node: 8).Setting("log.dirs"));
    }

    [Theory]
    [InlineData("/var/lib/kafka/data")]
    [InlineData("/kafka/kafka-logs-0a1b2c")]
    public void The_data_of_Kafka_with_ZooKeeper_keep_a_new_cluster_from_starting(string folder)
    {
        FakeContainer container = new FakeContainer(ZooKeeper).WithFile($"{folder}/meta.properties", "version=0\nbroker.id=1\n");
        Assert.Contains($"{folder} has the data of Kafka with ZooKeeper", container.Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_data_starts_whatever_lies_beside_it()
    {
        FakeContainer container = new FakeContainer(ZooKeeper).WithVolumes("/bitnami").WithCluster("/var/lib/kafka/data", node: 1)
            .WithFile("/bitnami/kafka/data/meta.properties", "version=0\nbroker.id=1\n");
        Assert.Equal("/var/lib/kafka/data", container.Setting("log.dirs"));
    }

    [Fact]
    public void A_volume_that_the_settings_leave_unused_gets_a_warning()
    {
        ImagePlan plan = new FakeContainer([.. KRaft, "KAFKA_LOG_DIRS=/tmp/logs", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1"])
            .WithVolumes("/var/lib/kafka/data").Translate();
        Assert.EndsWith("set KAFKA_LOG_DIRS=/var/lib/kafka/data.", Assert.Single(plan.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("KAFKA_DATA_DIRS")]
    [InlineData("KAFKA_LOG_DIRECTORY")]
    [InlineData("KAFKA_CFG_LOGDIRS")]
    [InlineData("KAFKA_LGO_DIRS")]
    [InlineData("KAFKA_DATA_LOG_DIR")]
    [InlineData("KAFKA_METADATA_LOG_DIRS")]
    public void An_unknown_variable_for_the_place_is_refused_unless_the_data_are_there(string variable)
    {
        Assert.Contains($"{variable} is about the place", new FakeContainer($"{variable}=/disk").Refusal(), StringComparison.Ordinal);
        Assert.Equal("/var/lib/kafka/data", new FakeContainer($"{variable}=/var/lib/kafka/data").Setting("log.dirs"));
    }

    [Fact]
    public void Only_volumes_that_the_user_has_mounted_for_writing_keep_data()
    {
        string mounts = $"""
            1 0 0:1 / / rw - overlay overlay rw
            2 1 0:2 / /proc rw - proc proc rw
            3 1 8:1 /docker/volumes/{new string('a', 64)}/_data /var/lib/kafka/data rw - ext4 /dev/sda rw
            4 1 8:1 /docker/volumes/shop_kafka/_data /my\040data rw,relatime - ext4 /dev/sda rw
            5 1 8:1 /home/ann/certs /kafka ro,relatime - ext4 /dev/sda rw
            """;
        Assert.Equal([new("/var/lib/kafka/data", false), new("/my data"), new("/kafka", false)], Volume.ParseAll(mounts));
    }
}
