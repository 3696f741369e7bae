using Sluice.Cli.Containers.Images;
using Sluice.OperationsTests.Deployment;
using Xunit;

namespace Sluice.CliTests.Containers;

/// <summary>Which service of a compose file has got the image.</summary>
public sealed class ImageServiceTests
{
    [Theory]
    [InlineData("a broker", "KAFKA_HOME=/opt/kafka")]
    [InlineData("a broker", "SCHEMA_REGISTRY_URL=http://r:8081 CONNECT_TIMEOUT=5 ZOOKEEPER_VERSION=3 KSQL_PORT=8088")]
    [InlineData("a broker", "SCHEMA_REGISTRY_SERVICE_HOST=10.0.0.1 SCHEMA_REGISTRY_PORT=tcp://10.0.0.1:8081 ZOOKEEPER_NAME=/a/zookeeper")]
    [InlineData("a broker", "SCHEMA_REGISTRY_API_KEY=k SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO=a:b CONNECT_STRING=db KSQL_ENDPOINT=ksql")]
    [InlineData("a broker", "KAFKA_NUM_PARTITIONS=6 CONNECT_PLUGIN_PATH=/x")]
    [InlineData("a broker", "KAFKA_ZOOKEEPER_CONNECT=zk:2181 ZOOKEEPER_CLIENT_PORT=2181")]
    [InlineData("a broker", "KAFKA_LISTENERS=PLAINTEXT://:9092 KAFKA_REST_BOOTSTRAP_SERVERS=localhost:9092")]
    [InlineData("a broker", "SLUICE_SERVICE=broker CONNECT_BOOTSTRAP_SERVERS=kafka:9092")]
    [InlineData("a schema registry", "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL=zk:2181 KAFKA_HEAP_OPTS=-Xmx32M")]
    [InlineData("a schema registry", "SCHEMA_REGISTRY_HOST_NAME=registry KAFKA_ZOOKEEPER_CONNECT=zk:2181")]
    [InlineData("a schema registry", "SCHEMA_REGISTRY_DEBUG=true")]
    [InlineData("Kafka Connect", "CONNECT_BOOTSTRAP_SERVERS=kafka:9092 SCHEMA_REGISTRY_URL=http://r:8081 KAFKA_BROKER_ID=ignored")]
    [InlineData("Kafka Connect", "BOOTSTRAP_SERVERS=kafka:9092 GROUP_ID=1 CONFIG_STORAGE_TOPIC=configs")]
    [InlineData("ksqlDB", "KSQL_CONFIG_DIR=/etc/ksql")]
    [InlineData("the REST Proxy", "KAFKA_REST_BOOTSTRAP_SERVERS=kafka:9092 KAFKA_REST_LISTENERS=http://0.0.0.0:8082")]
    [InlineData("Control Center", "CONTROL_CENTER_BOOTSTRAP_SERVERS=kafka:9092 PORT=9021")]
    [InlineData("ZooKeeper", "ZOOKEEPER_CLIENT_PORT=2181")]
    [InlineData("a broker, a schema registry", "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092 SCHEMA_REGISTRY_LISTENERS=http://0.0.0.0:8081")]
    public void The_variables_show_the_service(string services, string variables) => Assert.Equal(
        services, string.Join(", ", ImageService.Find(new FakeContainer(variables.Split(' '))).Select(static one => one.Service.Title)));

    [Theory]
    [InlineData("listeners=http://0.0.0.0:8081", "PATH=/bin", ImageService.RegistryPath)]
    [InlineData("listeners=http://0.0.0.0:8081", "SCHEMA_REGISTRY_HOST_NAME=registry", "SCHEMA_REGISTRY_HOST_NAME")]
    public void A_file_of_settings_shows_a_registry_too(string file, string variable, string sign) => Assert.Equal(
        [(ImageService.Registry, sign)], ImageService.Find(new FakeContainer(variable).WithFile(ImageService.RegistryPath, file)));
}
