using System.Net.Sockets;
using Sluice.Connections;
using Xunit;

namespace Sluice.Tests.Client.Connections;

public sealed class ConnectionErrorTests
{
    [Fact]
    public void An_unreachable_name_server_is_reported_as_a_failure_of_name_resolution()
    {
        var cause = new SocketException((int)SocketError.TryAgain);

        KafkaException failure = ClientErrors.CannotConnect(new BrokerAddress("kafka", 9092), cause);

        Assert.Equal("Cannot connect to kafka:9092: Temporary failure in name resolution.", failure.Error.Reason);
    }
}
