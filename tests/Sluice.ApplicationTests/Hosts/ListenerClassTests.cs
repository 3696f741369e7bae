using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class ListenerClassTests : TestHost
{
    [Theory]
    [InlineData(false, "a1 disposed b1")]
    [InlineData(true, "a1 b2 c3")]
    public async Task A_class_lives_for_one_record_unless_it_is_a_singleton(bool isSingleton, string expected)
    {
        await UseClusterAsync();
        Builder.AddSluice().AddListener<Counter>();
        if (isSingleton) Builder.Services.AddSingleton<Counter>();
        await App.StartAsync(Token);
        foreach (char letter in "abc") await Kafka.ProduceAsync("orders", $"{letter}", Token);
        Assert.Equal(expected.Split(' '), await SeenAsync(3));
    }

    [Theory]
    [InlineData(ServiceLifetime.Singleton, "1 a False|1 ab False")]
    [InlineData(ServiceLifetime.Scoped, "1 a True|1 b True")]
    public async Task A_class_is_new_for_each_record_and_skips_the_container_if_it_needs_only_singletons(ServiceLifetime life, string seen)
    {
        await UseClusterAsync();
        Builder.AddSluice().AddListener<Collector>();
        Builder.Services.Add(new ServiceDescriptor(typeof(List<string>), static _ => new List<string>(), life));
        await App.StartAsync(Token);
        foreach (char letter in "ab") await Kafka.ProduceAsync("orders", $"{letter}", Token);
        Assert.Equal(seen.Split('|'), await SeenAsync(2));
    }

    [Fact]
    public async Task A_scan_finds_classes_and_methods_and_adds_none_twice()
    {
        await UseClusterAsync();
        Builder.AddSluice().AddListeners(new SomeTypes(typeof(Counter), typeof(Methods), typeof(Batches)))
            .AddTopic("more").AddListener<Methods>().WithTopics("more");
        Builder.AddSluice().AddListener<Batches>().WithTopics("more");
        await App.StartAsync(Token);
        Assert.Equal(["Batches", "Counter", "Methods.OnOne", "Named"], Get<IListenerRegistry>().Listeners.Select(one => one.Id).Order());
        await Kafka.ProduceAsync("more", "x", Token);
        Assert.Equal(["batch x", "many x", "one x"], (await SeenAsync(3)).Order());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_retry_attribute_leads_to_dead_letters_which_the_class_can_observe()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice().AddListener<Failing>();
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "hopeless", Token);
        Assert.Equal(["orders", "ArgumentNullException"], await SeenAsync(2));
        await Kafka.ProduceAsync("orders", "unlucky", Token);
        Assert.Equal(["orders", "orders.g.retry.1ms", "IOException"], await SeenAsync(3));
        await cluster.Topic("orders.g.DLT").WaitForAsync<string>(2, null, Token);
    }

    [Fact]
    public async Task A_missing_service_and_a_wrong_delay_fail_the_start()
    {
        Builder.AddSluice().AddListener<Needy>();
        Assert.Throws<InvalidOperationException>(() => Builder.AddSluice().AddListener<Version>());
        Assert.Matches("(?s)Needy.Handle.*\"soon\".*needs the service Version", (await FailToStartAsync()).Message);
    }

    [KafkaListener("orders", AckMode = AckMode.Manual)]
    private sealed class Counter(Action<string> see) : IMessageHandler<string, string>, IDisposable
    {
        private int _count;

        ValueTask IMessageHandler<string, string>.HandleAsync(
            ConsumeResult<string, string> message, MessageContext context, CancellationToken cancellationToken)
        {
            see($"{message.Value}{++_count}");
            context.Ack();
            return default;
        }

        public void Dispose() => see("disposed");
    }

    private sealed class Collector(Action<string> see, List<string> texts)
    {
        private readonly bool _isFromContainer = Environment.StackTrace.Contains("DependencyInjection", StringComparison.Ordinal);
        private int _count;

        [KafkaListener("orders")]
        public void Handle(string text)
        {
            texts.Add(text);
            see($"{++_count} {string.Concat(texts)} {_isFromContainer}");
        }
    }

    private sealed class Batches(Action<string> see) : IBatchHandler<string, string>
    {
        public async ValueTask HandleAsync(ConsumeBatch<string, string> batch, MessageContext context, CancellationToken token) =>
            see($"batch {batch[0].Value}");
    }

    private sealed class Methods(Action<string> see)
    {
        [KafkaListener("orders")]
        public void OnOne(string text) => see($"one {text}");

        [KafkaListener("orders", Id = "Named")]
        internal static void OnMany(IReadOnlyList<string> texts, Action<string> tell) => tell($"many {texts[0]}");
    }

    [Retry("1ms", InPlace = 1, Except = [typeof(ArgumentException)])]
    private sealed class Failing(Action<string> see) : IDeadLetterObserver
    {
        [KafkaListener("orders", GroupId = "g")]
        public void Handle(string text, MessageContext context)
        {
            see(context.Topic);
            throw text == "hopeless" ? new ArgumentNullException(nameof(text)) : new IOException();
        }

        public async ValueTask OnDeadLetterAsync(RawRecord record, Exception cause, MessageContext context, CancellationToken token) =>
            see(cause.GetType().Name);
    }

    private sealed class Needy(Version version)
    {
        [KafkaListener("orders"), Retry("soon")]
        public int Handle() => version.Major;
    }

    private sealed class SomeTypes(params Type[] types) : Assembly
    {
        public override Type[] GetTypes() => types;
    }
}
