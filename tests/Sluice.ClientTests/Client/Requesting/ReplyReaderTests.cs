using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Protocol;
using Sluice.Requesting;
using Sluice.TestKit;
using Sluice.Tests.Client.Hostile;
using Sluice.Tests.Client.WithCluster;
using Sluice.Threading;
using Xunit;
using Reply = Sluice.ConsumeResult<Sluice.Ignore, byte[]>;

namespace Sluice.Tests.Client.Requesting;

/// <summary>The reader has a real consumer, but the test answers its admin calls, and moves its clock.</summary>
public sealed class ReplyReaderTests : ClusterTest
{
    private static readonly Error Missing = new(ErrorCode.UnknownTopicOrPartition, "", "");

    private readonly VirtualClock _clock = new();
    private readonly List<string> _calls = [];
    private readonly List<IConsumer<Ignore, byte[]>> _consumers = [];

    [Fact]
    public async Task A_reader_checks_its_topic_while_calls_wait_in_vain_and_ends_after_five_minutes_without_a_call()
    {
        var runtime = new ClientRuntime(new ClientSettings(), _clock, NullLoggerFactory.Instance, null!);
        ReplyReader reader = Create(runtime, exists: true);
        (Guid answered, Guid unanswered, var reply) = (Guid.NewGuid(), Guid.NewGuid(), new Promise<Reply>());
        Assert.True(reader.TryAdd(answered, reply) && reader.TryAdd(unanswered, new()));
        await reader.Ready;
        Assert.Equal(["describe orders", "ends of 0 1"], _calls);
        foreach (byte[] id in (byte[][])[[1], answered.ToByteArray()])
            await Kafka.ProduceAsync(Topic, null, $"{id.Length}", new Headers().Add(ReplyHeaders.CorrelationId, id), Token);
        Assert.Equal("16"u8.ToArray(), (await reply.Task).Value);

        Assert.Equal(0, await CountChecksAsync(seconds: 5));
        Assert.Equal(62, await CountChecksAsync(seconds: 310));
        reader.Remove(unanswered);
        Assert.Equal(0, await CountChecksAsync(seconds: 300));
        Assert.True(reader.TryAdd(unanswered, new()));
        reader.Remove(unanswered);
        await CountChecksAsync(seconds: 305);

        Assert.False(reader.TryAdd(unanswered, new()));
        IConsumer<Ignore, byte[]> consumer = Assert.Single(_consumers);
        await Until.TrueAsync(() => Record.Exception(() => consumer.Assign()) is InvalidOperationException); // It is closed.

        async Task<int> CountChecksAsync(int seconds)
        {
            _calls.Clear();
            for (int passed = 0; passed < seconds; passed += 5)
            {
                await runtime.Thread.RunAsync(static () => Task.CompletedTask); // The reader has set its timer by then.
                _clock.Advance(TimeSpan.FromSeconds(5));
            }
            await runtime.Thread.RunAsync(static () => Task.CompletedTask);
            return _calls.Count;
        }
    }

    [Fact]
    public async Task A_missing_topic_is_created_only_if_the_client_may_and_a_reader_that_fails_tells_the_calls_that_wait()
    {
        const string OnlyLooks = "describe orders, ends of 0";
        const string Creates = "describe orders, describe source, create orders, " + OnlyLooks;
        Assert.Equal(Creates, await StartAsync(createsTopics: true, mayCreate: null));
        Assert.Equal(OnlyLooks, await StartAsync(createsTopics: true, mayCreate: static _ => false));
        Assert.Equal(OnlyLooks, await StartAsync(createsTopics: false, mayCreate: null));

        async Task<string> StartAsync(bool createsTopics, Func<string, bool>? mayCreate)
        {
            _calls.Clear();
            var settings = new ClientSettings { CreatesTopics = createsTopics };
            ReplyReader reader = Create(new(settings, _clock, NullLoggerFactory.Instance, null!) { MayCreateTopic = mayCreate }, false);
            var reply = new Promise<Reply>();
            reader.TryAdd(Guid.NewGuid(), reply);

            KafkaException failure = await Assert.ThrowsAsync<KafkaException>(() => reply.Task);

            Assert.Equal(("SLU2062", false), (failure.Error.Id, failure.Error.IsFatal));
            Assert.Same(reader.Ready.Exception?.InnerException, Assert.IsType<KafkaException>(failure.InnerException));
            Assert.False(reader.TryAdd(Guid.NewGuid(), new()));
            return string.Join(", ", _calls);
        }
    }

    /// <param name="exists">If false, the client may neither create the topic nor ask for its end.</param>
    private ReplyReader Create(ClientRuntime runtime, bool exists)
    {
        return new(Topic, "source", runtime, Stub.Of<IAdminClient>((_, arguments) => Answer(arguments[0])), OpenConsumer);

        IConsumer<Ignore, byte[]> OpenConsumer()
        {
            _consumers.Add(Kafka.CreateConsumer<Ignore, byte[]>());
            return _consumers[^1];
        }

        Task Answer(object? items)
        {
            _calls.Add(items switch
            {
                IEnumerable<string> names => $"describe {names.Single()}",
                IEnumerable<NewTopic> topics => $"create {topics.Single().Name}",
                _ => $"ends of {string.Join(' ', ((IEnumerable<TopicPartition>)items!).Select(static id => id.Partition))}",
            });
            TopicDescription topic = new(Topic, default, false, [new(0, 1, [1], [1]), new(1, 1, [1], [1])]);
            if (items is IEnumerable<string>)
                return Stub.List(new AdminResult<string, TopicDescription>("", topic, exists ? null : Missing));
            return exists
                ? Stub.List(new AdminResult<TopicPartition, PartitionOffset>(Partition, null, Missing))
                : throw new KafkaException(new Error(ErrorCode.TopicAuthorizationFailed, "", "", IsFatal: true));
        }
    }
}
