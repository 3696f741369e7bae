using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Messages;

public sealed class SchemaTests : IAsyncDisposable
{
    private static readonly object Cup = new { text = """{"type":"record","name":"Cup","fields":[{"name":"size","type":"int"}]}""" };

    private TestConsole _console = null!;
    private TestRegistry _registry = null!;
    private ConsoleOptions _options = null!;

    [Theory]
    [InlineData("oldest", """{"size":2} {"size":3}""")]
    [InlineData("newest", """{"size":3} {"size":2}""")]
    public async Task Records_are_written_and_searched_by_their_schemas(string order, string expected)
    {
        await StartAsync();
        await _console.SendAsync("POST", "schemas?subject=t-value", Cup);
        await _console.SendAsync("POST", "schemas?subject=t-key", new { text = "\"string\"" });
        object[] stale = [new { key = "__value_schema_id", value = new { text = "00 00000063", format = "hex" } }];
        var draft = new { key = BySchema("k{{seq}}"), value = BySchema("""{"size":{{seq}}}"""), headers = stale, count = 3 };
        await _console.SendAsync("POST", "topics/t/messages", draft);
        await _console.SendAsync("POST", "topics/t/messages", new { value = new { text = "00 00000063 41", format = "hex" } });

        MessagePage page = await _console.ReadPageAsync($"fields=size>1&order={order}");

        Assert.Equal(expected, string.Join(' ', page.Messages.Select(message => message.DecodedValue.ReadText())));
        Assert.Contains("no schema 99", Assert.Single(page.Notes));
        Assert.Equal([0, 0, 0, 0, 1, 4], Assert.Single(await _console.ReadAllAsync("key=k2")).Value!.Bytes);
        Message unknown = (await _console.ReadAllAsync())[0];
        Assert.Equal((6, null), (unknown.Value!.Size, unknown.DecodedValue));
        Assert.Contains("no schema 99", unknown.ValueSchema!.Problem);
        (int status, JsonNode refusal) = await _console.TryAsync("POST", "topics/t/messages", new { value = BySchema("{}") });
        Assert.Equal(400, status);
        Assert.Contains("size", (string?)refusal["detail"]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_console_forgets_its_schemas_when_their_topic_is_replaced()
    {
        await StartAsync(time: TimeProvider.System);
        await _console.SendAsync("POST", "schemas?subject=t-value", Cup);
        await _console.SendAsync("POST", "topics/t/messages", new { value = BySchema("""{"size":1}""") });
        await _console.WaitForAsync("topics?internal=true", static page => page.ToJsonString().Contains("_schemas"));
        Assert.NotNull((await _console.ReadAllAsync())[0].DecodedValue);

        await _console.Kafka.Admin.DeleteTopicAsync("_schemas");
        await _console.WaitForAsync("topics?internal=true", static page => !page.ToJsonString().Contains("_schemas"));
        await _console.SendAsync("POST", "schemas?subject=other", new { text = "\"string\"" });
        await _console.WaitForAsync("topics?internal=true", static page => page.ToJsonString().Contains("_schemas"));

        Assert.Contains("no schema 1", (await _console.ReadAllAsync())[0].ValueSchema!.Problem);
    }

    [Fact]
    public async Task A_read_only_console_checks_a_schema_but_registers_none()
    {
        await StartAsync();
        await _console.SendAsync("POST", "schemas?subject=s", Cup);
        _options.ReadOnly = true;

        Assert.NotEmpty((await _console.SendAsync("POST", "schemas/check?subject=s", new { text = "\"int\"" })).AsArray());
        Assert.Equal(403, (await _console.TryAsync("POST", "schemas?subject=other", Cup)).Status);
        Assert.Equal(1, (int)(await _console.GetAsync("schemas"))["total"]!);
    }

    [Theory]
    [InlineData(true, 200)]
    [InlineData(false, 403)]
    public async Task A_registry_gets_the_password_of_a_user_only_if_that_is_wanted(bool inherits, int status)
    {
        await StartAsync(cluster => cluster.User("ada", "secret").SaslMechanisms = [SaslMechanism.Plain]);
        _options.Registry = _options.Registry with { InheritsLogin = inherits };
        await _console.LogInAsync("ada", "secret");

        Assert.Equal(status, (await _console.TryAsync("GET", "schemas")).Status);
    }

    [Fact]
    public async Task A_console_without_a_login_lends_nobody_the_credentials_of_a_registry()
    {
        await StartAsync();
        _options.Registry = _options.Registry with { Login = new("ada", "secret"), HasSecret = true };

        Assert.Contains("Give the console a password", (string?)(await _console.TryAsync("GET", "schemas")).Body["detail"]);
    }

    [Fact]
    public async Task A_subject_is_changed_or_deleted_only_while_it_is_as_the_user_saw_it()
    {
        await StartAsync();
        await _console.SendAsync("POST", "schemas?subject=t-value", Cup);
        string level = "schemas/compatibility?subject=t-value&level=";

        Assert.Contains("have the subject t-value", $"{await _console.SendAsync("POST", "schemas?subject=t&preview=true", Cup)}");
        Assert.Contains("is not compatible", await RefuseAsync("POST", "schemas?subject=t-value", new { text = "\"int\"" }));
        Assert.Contains("from NONE to BACKWARD", await RefuseAsync("PUT", $"{level}full&seen=NONE"));
        Assert.Equal("NONE", (string?)await _console.SendAsync("PUT", $"{level}none&seen=BACKWARD"));
        Assert.Equal(2, (int)await _console.SendAsync("POST", "schemas?subject=t-value", new { text = "\"int\"" }));
        Assert.Contains("from 1 to 2", await RefuseAsync("DELETE", "schema?subject=t-value&seen=1"));
        await _console.SendAsync("DELETE", "schema?subject=t-value&seen=2");

        Assert.Equal(0, (int)(await _console.GetAsync("schemas"))["total"]!);

        async Task<string?> RefuseAsync(string method, string path, object? body = null) =>
            (string?)(await _console.TryAsync(method, path, body)).Body["detail"];
    }

    [Fact]
    public async Task A_plain_value_gets_a_warning_in_a_topic_that_has_a_schema()
    {
        await StartAsync();
        await _console.SendAsync("POST", "schemas?subject=t-value", Cup);
        var draft = new { key = new { text = "a" }, value = new { text = "tea" } };

        JsonNode preview = await _console.SendAsync("POST", "topics/t/messages?preview=true", draft);

        Assert.Contains("value", (string?)Assert.Single(preview["warnings"]!.AsArray()));
    }

    [Fact]
    public async Task A_pending_record_is_shown_by_its_schema()
    {
        await StartAsync(cluster => cluster.Topic("t").ScheduleTopic("later", "t"));
        await _console.SendAsync("POST", "schemas?subject=t-value", Cup);
        object[] headers = [new { key = "sluice-deliver-at", value = new { text = "2999-01-01T00:00:00Z" } }];
        await _console.SendAsync("POST", "topics/later/messages", new { value = BySchema("""{"size":2}"""), headers });

        JsonNode page = await _console.WaitForAsync("topics/later/scheduled", static page => (int)page["pending"]! == 1);

        Message message = page["items"]![0]!["message"].Deserialize(MessagesJson.Default.Message)!;
        Assert.Equal(("""{"size":2}""", 0), (message.DecodedValue.ReadText(), message.HeaderCount));
    }

    public async ValueTask DisposeAsync()
    {
        await _registry.DisposeAsync();
        await _console.DisposeAsync();
    }

    private static object BySchema(string text) => new { text, format = "schema" };

    private async Task StartAsync(Action<TestClusterOptions>? configure = null, TimeProvider? time = null)
    {
        _console = await TestConsole.StartAsync(
            configure ?? (cluster => cluster.Topic("t")), options => (_options = options).Time = time ?? new StillClock());
        _registry = await _console.StartRegistryAsync();
        _options.Registry = new() { Url = _registry.Url, CreateHandler = _registry.CreateHandler, Timeout = TestConsole.Patience };
    }
}
