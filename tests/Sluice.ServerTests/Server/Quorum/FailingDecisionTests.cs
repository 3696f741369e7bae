using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Quorum;

/// <summary>If the records of a request can't be written, only this request fails. The metadata log contains none of its records.</summary>
public sealed class FailingDecisionTests
{
    private static readonly string LongValue = new('x', 30_000);

    [Fact]
    public void Records_that_belong_together_and_do_not_fit_into_one_batch_are_refused()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        MetadataRecord[] records = [.. Settings(300)];

        Assert.Equal(ErrorCode.UnknownServerError, Append(node, isAtomic: true, records).Refused);

        AssertWorks(node);
        Assert.Null(node.Image.Configs.Value(ConfigResource.Broker(1), "setting-0"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Independent_records_are_written_in_several_batches()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        MetadataRecord[] records = [.. Settings(700)];

        Assert.NotNull(Append(node, isAtomic: false, records).Response);

        AssertWorks(node);
        for (int i = 0; i < 700; i++) Assert.Equal(LongValue, node.Image.Configs.Value(ConfigResource.Broker(1), $"setting-{i}"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Records_of_a_client_that_would_take_too_much_memory_are_refused()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        MetadataRecord[] records = [.. Enumerable.Repeat(Settings(1).Single(), 10_000)];
        var work = new MetadataFixture.Outcome<string>(_ => new(records, "done", IsAtomic: false)) { HeldBytes = 1 };

        Assert.True(node.Driver.TrySubmit(work));
        Assert.True(node.Scheduler.RunUntilIdle());

        Assert.Equal(ErrorCode.UnknownServerError, work.Refused);
        AssertWorks(node);
    }

    [Fact]
    public void A_record_that_is_larger_than_a_batch_is_refused()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        var change = new PartitionRecord { TopicId = new Uuid(5, 5), Replicas = [.. Enumerable.Repeat(1, 3_000_000)], Isr = [1] };

        Assert.Equal(ErrorCode.UnknownServerError, Append(node, isAtomic: false, new MetadataRecord(change, 0)).Refused);

        AssertWorks(node);
    }

    [Fact]
    public void A_record_that_cannot_be_encoded_is_refused()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        var tooLong = new ConfigRecord { ResourceType = 4, ResourceName = "1", Name = "a", Value = new string('é', 20_000) };

        Assert.Equal(ErrorCode.UnknownServerError, Append(node, isAtomic: false, MetadataRecord.V0(tooLong)).Refused);

        AssertWorks(node);
    }

    [Fact]
    public void Records_that_contradict_the_metadata_are_refused_with_those_before_them()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        MetadataRecord good = MetadataRecord.V0(new TopicRecord { Name = "half", TopicId = new Uuid(5, 5) });
        MetadataRecord bad = MetadataRecord.V0(new RemoveTopicRecord { TopicId = new Uuid(6, 6) });

        Assert.Equal(ErrorCode.UnknownServerError, Append(node, isAtomic: false, good, bad).Refused);

        AssertWorks(node);
        Assert.Null(node.Image.Topics.Find("half"));
    }

    [Fact]
    public void An_exception_while_a_response_is_handled_affects_no_other_request()
    {
        using MetadataFixture node = new MetadataFixture().RunWithBroker();
        Assert.True(node.Driver.TrySubmit(new Thrower(inDecision: false)));
        Assert.True(node.Driver.TrySubmit(new Thrower(inDecision: true)));
        node.Scheduler.RunUntilIdle();

        AssertWorks(node);
    }

    private static void AssertWorks(MetadataFixture node)
    {
        Assert.Null(node.Failure);
        Assert.Equal(ErrorCode.None, (ErrorCode)node.CreateTopic("after").Response!.Topics[0].ErrorCode);
        node.Restart();
        node.Run();
        Assert.Null(node.Failure);
        Assert.NotNull(node.Image.Topics.Find("after"));
        Assert.Equal(ErrorCode.None, (ErrorCode)node.Register().Response!.ErrorCode);
    }

    private static IEnumerable<MetadataRecord> Settings(int count)
    {
        for (int i = 0; i < count; i++)
        {
            var record = new ConfigRecord { ResourceType = 4, ResourceName = "1", Name = $"setting-{i}", Value = LongValue };
            yield return MetadataRecord.V0(record);
        }
    }

    private static MetadataFixture.Outcome<string> Append(MetadataFixture node, bool isAtomic, params MetadataRecord[] records)
    {
        var work = new MetadataFixture.Outcome<string>(_ => new ControllerResult<string>(records, "done", isAtomic));
        Assert.True(node.Driver.TrySubmit(work));
        Assert.True(node.Scheduler.RunUntilIdle());
        return work;
    }

    private sealed class Thrower(bool inDecision) : Sluice.Server.Quorum.Controllers.ControllerWork<string>
    {
        public override ControllerResult<string> Decide(Sluice.Server.Quorum.Controllers.ControllerTurn turn) =>
            inDecision ? throw new InsufficientMemoryException() : new([], "done");

        public override void OnResponse(string response, Sluice.Base.Lanes.Lane lane) => throw new InvalidOperationException("a mistake");

        public override void OnRefused(ErrorCode error, Sluice.Base.Lanes.Lane lane) => throw new InvalidOperationException("a mistake");
    }
}
