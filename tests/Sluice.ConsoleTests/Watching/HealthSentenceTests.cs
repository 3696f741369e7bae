using Sluice.Operations.Health;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class HealthSentenceTests
{
    [Theory]
    [InlineData("", "and all partitions are in sync.")]
    [InlineData("a", "but 1 partition can't be read or written.")]
    [InlineData("a b __consumer_offsets", "but 2 partitions and 1 internal partition can't be read or written.")]
    public void Partitions_that_their_leader_cannot_serve_are_counted_apart_from_internal_ones(string unserved, string rest)
    {
        var snapshot = new HealthSnapshot(new("id", 1, [new(1, "host", 1, null, false)]))
        {
            Reports = new Dictionary<int, IReadOnlyList<ReportedFinding>> { [1] = [] },
            Topics = [Describe("a"), Describe("b"), Describe("__consumer_offsets")],
            Quorum = new MetadataQuorum(1, 1, 0, [], []),
            Unserved = unserved.Split(' ').Select(static topic => new TopicPartition(topic, 0)).ToHashSet(),
        };

        Assert.Equal($"The broker is up, {rest}", Health.Describe(snapshot, now: 0).Sentence);

        static TopicDescription Describe(string name) => new(name, Uuid.Zero, name[0] == '_', [new(0, 1, [1], [1])]);
    }
}
