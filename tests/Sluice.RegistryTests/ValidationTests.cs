using System.Net;
using System.Text;
using Sluice.Protocol.Validation;
using Sluice.Registry.Validation;
using Sluice.Testing;
using Xunit;

namespace Sluice.RegistryTests;

/// <summary>What a registry tells brokers about the schemas that their topics demand.</summary>
public sealed class ValidationTests
{
    private const string Url = "http://localhost";

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_topic_takes_a_record_as_soon_as_another_node_has_registered_its_schema()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await using TestRegistry registry = cluster.StartSchemaRegistry();
        await using var other = new RegistryNode(cluster);
        await using KafkaClient client = cluster.CreateClient();
        var settings = new Dictionary<string, string> { ["confluent.value.schema.validation"] = "true" };
        await client.Admin.CreateTopicAsync("orders", 1, 1, settings);
        byte[] value = [0, 0, 0, 0, 1];

        var refusal = await Assert.ThrowsAnyAsync<KafkaException>(async () => await client.ProduceAsync("orders", value));
        Assert.Contains("subject orders-value, but the schema with id 1", refusal.Message);

        await other.AskAsync("POST /subjects/orders-value/versions", Samples.Record("Order"));
        Assert.Equal(0, (long)(await client.ProduceAsync("orders", value)).Offset);
    }

    [Fact]
    public async Task The_topic_and_the_API_give_the_same_answers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await using var node = new RegistryNode(cluster);
        var guid = Guid.Parse(await node.AskAsync("POST /subjects/a-value/versions", Samples.Record("Line"), "guid"));
        const string Reference = "'references':[{'name':'Line','subject':'a-value','version':1}]";
        await node.AskAsync("POST /subjects/b-Order/versions", Samples.Record("Order", "{'name':'line','type':'Line'}", Reference));
        await node.AskAsync("POST /subjects/Two/versions", Samples.Schema("message One {} message Two {}", "'schemaType':'PROTOBUF'"));
        await node.AskAsync("POST /subjects/:.team:context-value/versions", Samples.Record("Other"));
        await node.AskAsync("PUT /config/alias-value", Samples.Json("{'alias':'a-value'}"));
        await node.AskAsync("POST /subjects/deleted-value/versions", Samples.Record("Line"));
        await node.AskAsync("DELETE /subjects/deleted-value");
        using var http = new HttpClient(node.Service.CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan };
        SchemaLookup[] lookups = [new TopicLookup(() => Task.FromResult(node.Service)), new HttpLookup(Url, http) { Lag = TimeSpan.Zero }];

        await ExpectAsync(true, "a", new(1));
        await ExpectAsync(true, "a", new(0, guid));
        await ExpectAsync(true, "context", new(1));
        await ExpectAsync(true, "alias", new(1));
        await ExpectAsync(true, "b", new(2), SubjectStrategy.TopicRecordName);
        await ExpectAsync(true, "b", new(3), SubjectStrategy.RecordName);
        await ExpectAsync(false, "a", new(2));
        await ExpectAsync(false, "a", new(-1));
        await ExpectAsync(false, "a", new(0, Guid.Empty));
        await ExpectAsync(false, "b", new(0, guid));
        await ExpectAsync(false, "b", new(2), SubjectStrategy.RecordName);
        await ExpectAsync(false, "deleted", new(1));

        async Task ExpectAsync(bool isRegistered, string topic, SchemaId id, SubjectStrategy strategy = SubjectStrategy.TopicName)
        {
            foreach (SchemaLookup lookup in lookups)
            {
                SchemaAnswer answer = await lookup.AskAsync(new SchemaQuestion(topic, IsKey: false, strategy, id));
                Assert.Equal((lookup, isRegistered, null), (lookup, answer.IsRegistered, answer.Problem));
            }
        }
    }

    [Theory]
    [InlineData(401)]
    [InlineData(404)]
    [InlineData(503)]
    public async Task A_failure_of_a_server_is_never_a_no(int status)
    {
        using var http = new HttpClient(new Scripted((status, $"{{'error_code':{status}}}")));

        SchemaAnswer answer = await new HttpLookup(Url, http).AskAsync(new("a", false, SubjectStrategy.TopicName, new(1)));

        Assert.Contains($"status {status}", answer.Problem);
    }

    [Fact]
    public async Task The_next_server_is_asked_with_the_login_and_gets_a_second_chance_if_it_lags()
    {
        var servers = new Scripted((503, "{}"), (404, "{'error_code':40403}"), (200, "{}"), (200, "['a-value']"));
        using var http = new HttpClient(servers);
        var lookup = new HttpLookup($"http://a:b@localhost:1, {Url}:2/", http) { UserInfo = "c:d", Lag = TimeSpan.Zero };

        Assert.True((await lookup.AskAsync(new("a", false, SubjectStrategy.TopicName, new(1)))).IsRegistered);
        Assert.Equal(["1 Basic YTpi", "2 Basic Yzpk", "2 Basic Yzpk", "2 Basic Yzpk"], servers.Requests);
    }

    private sealed class Scripted(params (int Status, string Body)[] responses) : HttpMessageHandler
    {
        public List<string> Requests { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            (int status, string body) = responses[Requests.Count];
            Requests.Add($"{request.RequestUri!.Port} {request.Headers.Authorization}");
            var content = new StringContent(Samples.Json(body), Encoding.UTF8, "application/json");
            return Task.FromResult(new HttpResponseMessage((HttpStatusCode)status) { Content = content });
        }
    }
}
