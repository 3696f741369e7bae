using Sluice.Operations.Topics;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>Whether a change may delete records, if only the brokers know the value before or after it.</summary>
public sealed class RetentionRiskTests
{
    /// <summary>Each broker has one setting, without its prefix <c>log.retention.</c>, or ? if it doesn't answer.</summary>
    [Theory]
    [InlineData("all", "log.retention.ms", null, "7200000", "hours=1 minutes=120", false)]
    [InlineData("all", "log.retention.ms", null, "7200000", "hours=1 minutes=121", true)]
    [InlineData("all", "log.retention.ms", null, "7200000", "hours=3 ms=5", true)]
    [InlineData("all", "log.retention.ms", null, "7200000", "hours=1 ?", true)]
    [InlineData("1", "log.retention.ms", null, "7200000", "hours=1 hours=3", false)]
    [InlineData("all", "log.retention.bytes", null, "100", "bytes=50 bytes=100", false)]
    [InlineData("all", "log.retention.bytes", null, "100", "bytes=50 bytes=101", true)]
    [InlineData("all", "log.retention.bytes", null, "7200000", "hours=1 hours=1", true)]
    [InlineData("all", "log.retention.ms", "9", "5", "ms=1 ms=1", true)]
    [InlineData("1", "log.retention.ms", "9", null, "ms=9 ms=9", true)]
    [InlineData("topic", "retention.ms", "7200000", null, "hours=2 hours=-1", false)]
    [InlineData("topic", "retention.ms", "7200000", null, "hours=2 minutes=119", true)]
    [InlineData("topic", "retention.ms", "9", "5", "ms=-1 ms=-1", true)]
    [InlineData("topic", "delete.retention.ms", "999999999", null, "ms=-1 ms=-1", true)]
    public async Task Only_a_retention_that_is_not_shorter_on_any_broker_is_safe(
        string owner, string name, string? before, string? after, string brokers, bool isRisky)
    {
        (ConfigTarget target, ConfigOrigin origin) = owner switch
        {
            "all" => (ConfigTarget.AllBrokers, ConfigOrigin.AllBrokers),
            "topic" => (ConfigTarget.Topic("t"), ConfigOrigin.Topic),
            _ => (ConfigTarget.Broker(1), ConfigOrigin.Broker),
        };
        ConfigChange change = after is null ? ConfigChange.Reset(name) : ConfigChange.Set(name, after);
        using var stop = new CancellationTokenSource();
        IAdminClient admin = Stub.Of<IAdminClient>((call, arguments) =>
        {
            Assert.Equal(stop.Token, arguments[^1]);
            return call == nameof(IAdminClient.DescribeClusterAsync)
                ? Task.FromResult(new ClusterDescription("id", 1, [new(1, "", 0, null, false), new(2, "", 0, null, false)]))
                : Stub.List(((IEnumerable<ConfigTarget>)arguments[0]!).Select(Describe));
        });

        ConfigValue? own = before is null ? null : new(before, origin);
        Assert.Equal(isRisky, await RetentionRisk.MayDeleteRecordsAsync(admin, target, change, own, stop.Token));

        AdminResult<ConfigTarget, IReadOnlyDictionary<string, ConfigValue>> Describe(ConfigTarget broker) =>
            brokers.Split(' ')[broker.Name == "1" ? 0 : 1].Split('=') is [string unit, string value]
                ? new(broker, new Dictionary<string, ConfigValue> { [$"log.retention.{unit}"] = new(value, ConfigOrigin.Default) })
                : new(broker, null, new Error(ErrorCode.RequestTimedOut, "", ""));
    }
}
