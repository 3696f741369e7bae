using System.Text;
using Sluice.Operations.Records.Writing;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>How much of a topic a write reads to learn where its keys are, and what it concludes if it can't read all.</summary>
public sealed class KeyWatchTests : IDisposable
{
    private const string Unsure = "too large to be searched";

    private readonly CancellationTokenSource _stop = new();

    public void Dispose() => _stop.Dispose();

    [Theory]
    [InlineData("delete", 200, 0, 1000, "0:0 0:50 0:100 0:150", false)]
    [InlineData("delete", 201, 30, 1000, "0:1 1:0", false)]
    [InlineData("compact", 130, 1, 1000, "0:0 0:50 0:100 1:0", false)]
    [InlineData("compact", 500, 0, 100, "0:0 0:50 0:300", true)]
    [InlineData("compact", 500, 500, 100, "0:0 0:300 1:0 1:300", true)]
    [InlineData("compact", 300, 0, 100, "0:0 0:50 0:100 0:150 0:200", true)]
    [InlineData("compact", 200, 0, 100, "0:0 0:50 0:100 0:150", false)]
    public async Task A_table_is_read_from_its_start_and_each_topic_at_its_end(
        string policy, int first, int second, int maxKeys, string fetches, bool isUnsure)
    {
        var topic = new PlayedTopic(first, second) { Policy = policy };

        string? refusal = await CheckAsync(topic, "unseen", maxKeys: maxKeys);

        Assert.Equal((fetches, isUnsure), (string.Join(' ', topic.Fetches), refusal?.Contains(Unsure, StringComparison.Ordinal) == true));
    }

    [Theory]
    [InlineData("delete", 17, null, 16, false), InlineData("compact", 128, null, 128, false), InlineData("compact", 129, null, 128, true)]
    [InlineData("compact", 17, 3, 16, true), InlineData("compact", 1, null, 0, false)]
    public async Task A_table_is_known_only_if_all_its_partitions_were_read(
        string policy, int partitions, int? leaderless, int fetches, bool isUnsure)
    {
        var topic = new PlayedTopic([.. Enumerable.Repeat(1, partitions)]) { Policy = policy, Leaderless = leaderless };

        string? refusal = await CheckAsync(topic, "unseen");

        Assert.Equal((fetches, isUnsure), (topic.Fetches.Count, refusal?.Contains(Unsure, StringComparison.Ordinal) == true));
    }

    /// <summary>Each of the 128 partitions of the table may take 128 KiB, and then its last records 512 KiB more.</summary>
    [Theory]
    [InlineData(300, 100_000, "0:0 0:1 0:100", true), InlineData(2, 700_000, "0:0", true), InlineData(1, 700_000, "0:0", false)]
    public async Task Large_records_shorten_the_sample(int records, int bytes, string fetches, bool isUnsure)
    {
        var topic = new PlayedTopic([records, .. Enumerable.Repeat(1, 127)]) { BatchRecords = 1, FirstValueBytes = bytes };

        string? refusal = await CheckAsync(topic, "unseen");

        Assert.Equal((fetches, isUnsure), (string.Join(' ', topic.Fetches[..^127]), refusal is not null));
    }

    [Theory]
    [InlineData("0-29", false), InlineData("0-30", true), InlineData("", false)]
    public async Task Only_records_with_keys_from_the_start_of_the_log_on_count(string key, bool isKnown)
    {
        var topic = new PlayedTopic(40, 0)
        {
            Policy = "delete", Start = 30, KeyAt = static (partition, offset) => offset == 35 ? null : $"{partition}-{offset}",
        };

        Assert.Equal(isKnown, await CheckAsync(topic, key, named: 1) is not null);
    }

    [Theory]
    [InlineData("delete", ErrorCode.NotLeaderOrFollower, null, null)]
    [InlineData("delete", ErrorCode.None, null, null)]
    [InlineData("compact", ErrorCode.TopicAuthorizationFailed, null, null)]
    [InlineData("compact", ErrorCode.NotLeaderOrFollower, null, "SLU1 No.\nTry again, or add -X partitioner=murmur2_random.")]
    [InlineData("compact", ErrorCode.None, 1, "That takes too long.\nTry again, or add --keep-partitions.")]
    public async Task A_sample_that_fails_or_hangs_stops_only_the_writers_of_a_table(
        string policy, ErrorCode code, int? named, string? text)
    {
        var topic = new PlayedTopic(1, 1)
        {
            Policy = policy,
            BeforeFetch = stop => code == ErrorCode.None ? Task.Delay(-1, stop) : throw new KafkaException(new(code, "SLU1", "No.")),
        };

        Assert.Equal(text, (await CheckAsync(topic, "a", named, limitMs: 1))?.Split("for the key. ")[1]);
    }

    [Fact]
    public async Task A_stop_during_the_sample_is_no_verdict()
    {
        await _stop.CancelAsync();

        await Assert.ThrowsAsync<TaskCanceledException>(() => CheckAsync(new PlayedTopic(1, 1) { BeforeFetch = Task.FromCanceled }, "a"));
    }

    [Theory]
    [InlineData(true, false, null, AclOperation.Read, 1), InlineData(false, true, null, AclOperation.Read, 0)]
    [InlineData(false, true, 0, AclOperation.Read, 1), InlineData(true, false, 0, AclOperation.Read, 0)]
    [InlineData(true, true, null, AclOperation.Write, 0)]
    public async Task A_topic_is_read_once_and_only_if_the_user_may_and_has_not_chosen(
        bool checksHashed, bool checksNamed, int? named, AclOperation allowed, int fetches)
    {
        var topic = new PlayedTopic(1, 0) { Policy = "delete" };
        var watch = new KeyWatch(topic.Admin, topic.Description with { AuthorizedOperations = [allowed] }, _stop.Token)
        {
            ChecksHashedKeys = checksHashed, ChecksNamedPartitions = checksNamed,
        };

        for (byte key = 0; key < 2; key++) await watch.CheckAsync(new[] { key }, named, ignored: null);

        Assert.Equal(fetches, topic.Fetches.Count);
    }

    private async Task<string?> CheckAsync(PlayedTopic topic, string key, int? named = null, int maxKeys = 1000, int limitMs = 600_000)
    {
        var watch = new KeyWatch(topic.Admin, topic.Description, _stop.Token)
        {
            ChecksHashedKeys = true, ChecksNamedPartitions = true, MaxKeys = maxKeys, LimitMs = limitMs,
        };
        try
        {
            await watch.CheckAsync(Encoding.UTF8.GetBytes(key), named, ignored: null);
            return null;
        }
        catch (HarmfulRecordException refusal)
        {
            return refusal.Message;
        }
    }
}
