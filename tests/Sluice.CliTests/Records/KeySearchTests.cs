using System.Text;
using Sluice.Operations.Changes;
using Sluice.Operations.Records.Writing;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Which partitions get the tombstone of a key.</summary>
public sealed class KeySearchTests : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _warnings = [];

    public void Dispose() => _stop.Dispose();

    [Fact]
    public async Task A_tombstone_goes_to_each_partition_that_still_has_a_value_for_its_key()
    {
        string?[][] logs = [["expired", "both", "removed!", null, "last"], ["expired", "other", "both"]];
        var topic = new PlayedTopic(5, 3) { Start = 1, BatchRecords = 2, KeyAt = (partition, offset) => logs[partition][offset] };

        string? plan = await PlanAsync(topic, "both", "last", "expired", "removed", "");

        Assert.Equal(("both:0 both:1 last:0 expired: removed: :", "0:1 0:2 0:4 1:1 1:2"), (plan, string.Join(' ', topic.Fetches)));
        Assert.Equal(["expired", "removed", ""], _warnings.Select(static text => text.Split('"')[1]));
    }

    [Fact]
    public async Task The_partitioner_decides_if_there_is_no_choice_or_the_topic_cannot_be_read_to_its_end()
    {
        PlayedTopic[] topics =
        [
            new(1), new(1, 1) { Leaderless = 1 }, new(1, 1) { IsDamaged = true },
            new(1, 1) { BeforeFetch = static _ => throw new KafkaException(new(ErrorCode.TopicAuthorizationFailed, "SLU1", "No.")) },
        ];

        foreach (PlayedTopic topic in topics) Assert.Null(await PlanAsync(topic, "0-0"));
        Assert.Null(await PlanAsync(new(1, 1)));

        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_stop_during_the_search_sends_no_tombstone() => await Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => PlanAsync(new(1, 1) { BeforeFetch = _ => _stop.CancelAsync() }, "0-0"));

    private async Task<string?> PlanAsync(PlayedTopic topic, params string[] keys)
    {
        var context = new ChangeContext(topic.Admin, _warnings.Add, _stop.Token);
        var search = new KeySearch(context, topic.Description, TimeProvider.System) { Limit = SluiceProgram.Patience, Readers = 1 };
        var plan = await search.PlanAsync(keys, static key => (key, Encoding.UTF8.GetBytes(key)));
        return plan is null ? null : string.Join(' ', plan.Select(static one => $"{one.Tombstone}:{one.Partition}"));
    }
}
