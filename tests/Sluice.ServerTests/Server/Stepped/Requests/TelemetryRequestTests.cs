using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Tests.Server.Telemetry.Clients;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>Clients ask which metrics to push, and push them (KIP-714). The error codes are those of Apache Kafka 4.3.1.</summary>
public sealed class TelemetryRequestTests
{
    private const int IntervalMs = 1000;
    private const int MaxBytes = 5000;

    private static readonly byte[] Metrics = Otlp.Message(Otlp.Metric("sent", 5, Otlp.Sum, ("topic", "t")));

    private readonly SteppedNode _node = SteppedNode.Running(
        options: SteppedOptions.With(("sluice.client.telemetry", "true"), ("telemetry.max.bytes", $"{MaxBytes}")));

    private readonly SteppedClient _client;

    public TelemetryRequestTests()
    {
        _client = _node.Connect("app");
        Subscribe("all", ("metrics", "sent"), ("interval.ms", $"{IntervalMs}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Clients_see_the_APIs_only_if_the_node_takes_their_metrics(bool isOn)
    {
        SteppedNode node = isOn ? _node : SteppedNode.Running();
        var ask = new ApiVersionsRequest { ClientSoftwareName = "x", ClientSoftwareVersion = "1" };
        ApiVersionsResponse versions = node.Connect().Call<ApiVersionsResponse>(ApiKey.ApiVersions, 4, ask);
        ApiKey[] keys = [.. versions.ApiKeys.Select(static api => (ApiKey)api.ApiKey)];
        Assert.Equal(isOn, keys.Contains(ApiKey.GetTelemetrySubscriptions));
        Assert.Equal(isOn, keys.Contains(ApiKey.PushTelemetry));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Zstd)]
    public void The_page_shows_what_a_client_has_pushed_until_the_client_is_silent(CompressionType codec)
    {
        GetTelemetrySubscriptionsResponse subscription = Ask();
        Assert.Equal([4, 3, 1, 2], subscription.AcceptedCompressionTypes);
        Assert.Equal(ErrorCode.None, Push(subscription, codec: codec));
        string series = $"client_sent{{client_id=\"app\",client_instance_id=\"{subscription.ClientInstanceId}\",topic=\"t\"}}";
        Assert.Equal(5, _node.Metrics()[series]);
        _node.RunFor((3 * IntervalMs) + 1);
        Assert.DoesNotContain("client_sent", _node.MetricsPage(), StringComparison.Ordinal);
    }

    [Fact]
    [TakesEffect("interval.ms", "match", "metrics")]
    public void A_client_has_all_subscriptions_that_match_it()
    {
        Subscribe("mine", ("metrics", "b,a"), ("interval.ms", "500"), ("match", "client_id=a.*,client_software_name=unknown"));
        Subscribe("of others", ("metrics", "c"), ("interval.ms", "100"), ("match", "client_id=ap"));
        GetTelemetrySubscriptionsResponse subscription = Ask();
        Assert.Equal(["a", "b", "sent"], subscription.RequestedMetrics);
        Assert.Equal(500, subscription.PushIntervalMs);
        Subscribe("everything", ("metrics", "*"));
        Assert.Equal(["*"], Ask().RequestedMetrics);
    }

    [Fact]
    public void A_pattern_with_repeated_repetitions_is_compared_at_once()
    {
        Subscribe("slow", ("metrics", "x"), ("match", "client_id=(a+)+b"));
        Assert.Equal(["sent"], Ask(_node.Connect(new string('a', 100))).RequestedMetrics);
    }

    [Fact]
    public void A_client_that_asks_or_pushes_too_early_is_throttled()
    {
        GetTelemetrySubscriptionsResponse subscription = Ask();
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, (ErrorCode)Ask(subscription.ClientInstanceId).ErrorCode);
        Assert.Equal(ErrorCode.None, Push(subscription));
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, Push(subscription));
        _node.RunFor(IntervalMs);
        Assert.Equal(ErrorCode.None, Push(subscription));
        Assert.Equal(ErrorCode.None, Push(subscription, terminating: true));
        Assert.Equal(ErrorCode.InvalidRequest, Push(subscription));
    }

    [Fact]
    public void After_a_change_of_the_subscription_a_client_asks_again_at_once()
    {
        GetTelemetrySubscriptionsResponse old = Ask();
        Subscribe("more", ("metrics", "x"));
        Assert.Equal(ErrorCode.UnknownSubscriptionId, Push(old));
        GetTelemetrySubscriptionsResponse changed = Ask(old.ClientInstanceId);
        Assert.Equal(old.ClientInstanceId, changed.ClientInstanceId);
        Assert.Equal(ErrorCode.None, Push(changed));
    }

    [Fact]
    public void Invalid_pushes_are_refused()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Push(new GetTelemetrySubscriptionsResponse()));
        Assert.Equal(ErrorCode.UnsupportedCompressionType, Push(Ask(), codec: (CompressionType)9));
        Assert.Equal(ErrorCode.TelemetryTooLarge, Push(Ask(), new byte[MaxBytes + 1]));
        Assert.Equal(ErrorCode.InvalidRecord, Push(Ask(), [1, 2, 3]));
        Assert.Equal(ErrorCode.InvalidRecord, Push(Ask(), new byte[10 * MaxBytes], CompressionType.Gzip));
        Assert.Equal(ErrorCode.None, Push(Ask(), []));
        Assert.DoesNotContain("client_instance_id", _node.MetricsPage(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Clients_that_push_much_make_room_for_each_other()
    {
        const int clients = 100;
        const int keptBytes = 64 << 20;
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("sluice.client.telemetry", "true")));
        SteppedClient client = node.Connect("large");
        string value = new('v', 900);
        byte[] metrics = Otlp.Message([.. Enumerable.Range(0, 1000).Select(i => Otlp.Metric($"m{i}", i, Otlp.Gauge, ("l", value)))]);
        for (int i = 0; i < clients; i++) Assert.Equal(ErrorCode.None, Push(client, Ask(client), metrics));
        var kept = node.Node!.Telemetry.Read(static () => { }).Node.Clients;
        Assert.InRange(kept.Sum(static one => one.Series.Sum(static series => 2L * series.Labels.Length)), keptBytes / 2, keptBytes);
    }

    [Fact]
    public void Subscriptions_that_would_take_too_long_to_match_have_no_effect()
    {
        string[] selectors = ["client_id", "client_instance_id", "client_software_name", "client_source_address", "client_source_port"];
        string patterns = string.Join(',', selectors.Select(static selector => $@"{selector}=([\pZ\pS\pL]?){{300}}|.*"));
        foreach (string name in (string[])["early", "middle-1", "middle-2", "middle-3", "middle-last"])
            Subscribe(name, ("metrics", name), ("match", patterns));
        Subscribe("small", ("metrics", "small"));

        Assert.Equal(["early", "small"], Ask().RequestedMetrics.Intersect(["early", "middle-last", "small"]));
    }

    [Fact]
    public void The_text_of_all_subscriptions_has_a_limit()
    {
        string metrics = new('m', 30_000);
        for (int i = 0; i < 3; i++) Subscribe($"long-{i}", ("metrics", metrics));

        Assert.Equal(ErrorCode.PolicyViolation, TrySubscribe("more", ("metrics", metrics)));
        Subscribe("long-0", ("metrics", "m"));
        Subscribe("more", ("metrics", metrics));
    }

    [Fact]
    public void A_client_that_has_connected_again_may_ask_at_once()
    {
        Uuid id = Ask().ClientInstanceId;
        Assert.Equal((short)ErrorCode.ThrottlingQuotaExceeded, Ask(id).ErrorCode);
        Assert.Equal(0, Ask(_node.Connect("app"), id).ErrorCode);
    }

    [Fact]
    public void The_last_pattern_for_a_selector_counts()
    {
        Subscribe("more", ("metrics", "more"), ("match", "client_id=other,client_id=app"));
        Assert.Contains("more", Ask().RequestedMetrics);
    }

    private GetTelemetrySubscriptionsResponse Ask(Uuid id = default) => Ask(_client, id);

    private ErrorCode Push(
        GetTelemetrySubscriptionsResponse subscription, byte[]? metrics = null, CompressionType codec = CompressionType.None,
        bool terminating = false) => Push(_client, subscription, metrics ?? Metrics, codec, terminating);

    private static GetTelemetrySubscriptionsResponse Ask(SteppedClient client, Uuid id = default) =>
        client.Call<GetTelemetrySubscriptionsResponse>(
            ApiKey.GetTelemetrySubscriptions, 0, new GetTelemetrySubscriptionsRequest { ClientInstanceId = id });

    private static ErrorCode Push(
        SteppedClient client, GetTelemetrySubscriptionsResponse subscription, byte[] metrics,
        CompressionType codec = CompressionType.None, bool terminating = false)
    {
        using var compressed = new BoundedBuffer(int.MaxValue);
        Assert.True(Codecs.Compress(
            Enum.IsDefined(codec) ? codec : CompressionType.None, Codecs.DefaultLevel, metrics, compressed));
        var request = new PushTelemetryRequest
        {
            ClientInstanceId = subscription.ClientInstanceId,
            SubscriptionId = subscription.SubscriptionId,
            Terminating = terminating,
            CompressionType = (sbyte)codec,
            Metrics = compressed.Written.ToArray(),
        };
        return (ErrorCode)client.Call<PushTelemetryResponse>(ApiKey.PushTelemetry, 0, request).ErrorCode;
    }

    private void Subscribe(string name, params (string Name, string Value)[] settings) =>
        Assert.Equal(ErrorCode.None, TrySubscribe(name, settings));

    private ErrorCode TrySubscribe(string name, params (string Name, string Value)[] settings)
    {
        const sbyte clientMetricsType = 16;
        var resource = new IncrementalAlterConfigsRequestResource { ResourceType = clientMetricsType, ResourceName = name };
        foreach ((string key, string value) in settings)
            resource.Configs.Add(new IncrementalAlterConfigsRequestConfig { Name = key, Value = value });
        IncrementalAlterConfigsResponse response = _client.Call<IncrementalAlterConfigsResponse>(
            ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest { Resources = [resource] });
        _client.Settle();
        return (ErrorCode)Assert.Single(response.Responses).ErrorCode;
    }
}
