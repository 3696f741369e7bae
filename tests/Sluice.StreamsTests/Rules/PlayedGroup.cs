using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Streams.Tasks;
using Sluice.Tests.Client.Consuming.Groups;

namespace Sluice.StreamsTests.Rules;

/// <summary>
/// The group of a <see cref="PlayedCluster"/>. <c>in-0@2</c> is an offset that a tool has committed, and <c>in-0@2+</c> one of the
/// application. Its marks follow, as in <c>in-0@2+name=7</c>.
/// </summary>
internal sealed class PlayedGroup
{
    public PlayedGroup(FakeBroker broker, string offsets)
    {
        Offsets = [.. Words(offsets).Select(ParseOffset)];
        broker.Limit(ApiKey.OffsetFetch, 7);
        broker.On<OffsetFetchRequest>(ApiKey.OffsetFetch, FetchOffsets);
        broker.On<OffsetCommitRequest>(ApiKey.OffsetCommit, _ => new OffsetCommitResponse());
    }

    public List<TopicPartitionOffset> Offsets { get; }

    /// <summary>The offsets that another instance commits during the checks.</summary>
    public string LateOffsets { get; set; } = "";

    /// <summary>For each member of the group, the topic of which it reads partition 0, or <c>-</c> if it has no partitions.</summary>
    public string Members { get; set; } = "";

    /// <summary>The ids of all groups in the cluster.</summary>
    public string AllIds { get; set; } = "app";

    public object Answer(string call) => call switch
    {
        nameof(IAdminClient.ListGroupsAsync) => Stub.List(Words(AllIds).Select(id => new GroupListing(id, default, default, "consumer"))),
        nameof(IAdminClient.ListGroupOffsetsAsync) => Stub.List<TopicPartitionOffset>(Offsets),
        _ => Task.FromResult(new GroupDescription("app", default, default, 1, [.. Words(Members).Select(ParseMember)])),
    };

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static TopicPartitionOffset ParseOffset(string word)
    {
        string[] parts = word.Split('+'), place = parts[0].Split('@');
        var marks = new TaskMarks();
        foreach (string[] mark in parts[1..].Except([""]).Select(mark => mark.Split('='))) marks.Set(mark[0], long.Parse(mark[1], null));
        return new(place[0][..^2], place[0][^1] - '0', long.Parse(place[1], null), Metadata: parts.Length > 1 ? marks.Write(0) : "");
    }

    private static GroupMember ParseMember(string topic) => new("", "", "", topic == "-" ? [] : [new(topic, 0)]);

    private OffsetFetchResponse FetchOffsets(OffsetFetchRequest request)
    {
        TopicPartitionOffset[] stable = [.. Offsets, .. Words(LateOffsets).Select(ParseOffset)];
        return new() { Topics = request.Topics!.ConvertAll(Find) };

        OffsetFetchResponseTopic Find(OffsetFetchRequestTopic topic) => new()
        {
            Name = topic.Name,
            Partitions =
            [
                .. from number in topic.PartitionIndexes
                   let found = stable.LastOrDefault(one => (one.Topic, one.Partition) == (topic.Name, number), new("", 0, -1))
                   select new OffsetFetchResponsePartition
                   {
                       PartitionIndex = number, CommittedOffset = found.Offset.Value, Metadata = found.Metadata,
                   },
            ],
        };
    }
}
