using Sluice.Coordination.Shards;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>Apache Kafka has left share groups and streams groups in the log, and must be able to load it again.</summary>
public sealed class ForeignGroupTests
{
    private readonly GroupFixture _fixture = new();

    public ForeignGroupTests() => _fixture.SetTopic("foo", 1);

    [Theory]
    [InlineData("share")]
    [InlineData("streams")]
    public void Nobody_can_take_the_id_of_such_a_group(string type)
    {
        WriteGroup(type, isDeleted: false);
        _fixture.Reload();

        Assert.Equal(ErrorCode.GroupIdNotFound, new TestConsumer(_fixture, "group", "a").Join("foo").Error);
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, (ErrorCode)_fixture.Join("").Response.ErrorCode);
        Assert.Equal(ErrorCode.GroupIdNotFound, _fixture.Commit("group", "foo", 0, 1));
        Assert.Equal(type, Assert.Single(_fixture.Shard.Administration.List(new ListGroupsRequest())).GroupType);
        Assert.Single(_fixture.Log);
    }

    [Theory]
    [InlineData("share")]
    [InlineData("streams")]
    public void The_id_is_free_when_Kafka_has_deleted_the_group(string type)
    {
        WriteGroup(type, isDeleted: false);
        WriteGroup(type, isDeleted: true);
        _fixture.Reload();

        Assert.Equal("foo-0", new TestConsumer(_fixture, "group", "a").Join("foo").Partitions);
    }

    [Fact]
    public void A_streams_group_keeps_its_offsets()
    {
        _fixture.Commit("group", "foo", 0, 7);
        WriteGroup("streams", isDeleted: false);
        _fixture.Reload();

        _fixture.Advance(2 * _fixture.Cluster.Settings.OffsetsRetentionMs);

        Assert.Equal((7, 2), (_fixture.Fetch("group", "foo", 0), _fixture.Log.Count));
    }

    private void WriteGroup(string type, bool isDeleted)
    {
        if (type == "share")
            Write(ShareGroupMetadataKey.RecordType, new ShareGroupMetadataKey { GroupId = "group" }, new ShareGroupMetadataValue());
        else
            Write(StreamsGroupMetadataKey.RecordType, new StreamsGroupMetadataKey { GroupId = "group" }, new StreamsGroupMetadataValue());

        void Write(short recordType, IMessage key, IMessage value) =>
            _fixture.Run((_, decision) => decision.Write(new CoordinatorRecord(recordType, key, 0, isDeleted ? null : value)));
    }
}
