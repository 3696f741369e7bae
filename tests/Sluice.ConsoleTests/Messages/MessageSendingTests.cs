using Sluice.WebConsole.Messages;
using Xunit;
using static Sluice.ConsoleTests.Messages.MessageCalls;

namespace Sluice.ConsoleTests.Messages;

public sealed class MessageSendingTests
{
    [Fact]
    public async Task Placeholders_differ_between_messages_and_are_the_same_within_one()
    {
        await using TestConsole console = await StartAsync(3);
        DraftHeader[] headers = [new("id", new("{{uuid}}")), new("at", new("{{now}}"))];
        await console.SendAsync("POST", "topics/t/messages", new Draft(new("{{uuid}}"), new("[{{seq}}]", "json"), headers, 2, Count: 3));
        List<Message> messages = await console.ReadAllAsync("partition=2");
        Assert.Equal("[3] [2] [1]", messages.JoinValues());
        Assert.Distinct(messages.Select(one => Guid.Parse(one.Key.ReadText())));
        Assert.Equal(messages[0].Key.ReadText(), messages[0].Headers[0].Value.ReadText());
        Assert.Matches(@"^\d{4}-.*Z$", messages[0].Headers[1].Value.ReadText());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_copy_has_the_same_bytes_and_keeps_null_and_empty_apart()
    {
        await using TestConsole console = await StartAsync();
        string large = "{{seq}}".PadRight(700_000);
        await console.WriteAsync([Make(large)]);
        DraftHeader[] headers = [new("h"), new("h", new("")), new("h", new("ff 00", "hex"))];
        await console.SendAsync("POST", "topics/t/messages", new Draft(new(""), null, headers, Tombstone: true));
        await console.SendAsync("POST", "topics/t/message/copies?partition=0&offset=0");
        await console.SendAsync("POST", "topics/t/message/copies?partition=0&offset=1");
        var records = await console.Cluster.Topic("t").ReadAsync<string>();
        Assert.Equal((null, large, "", null), (records[2].Key, records[2].Value, records[3].Key, records[3].Value));
        Assert.Equal([null, "", "FF00"], records[3].Headers.Select(one => one.ValueIsNull ? null : Convert.ToHexString(one.Value.Span)));
    }

    [Fact]
    public async Task A_wrong_form_sends_nothing()
    {
        await using TestConsole console = await StartAsync();
        var good = new Draft(Value: new("x"));
        (Draft, int)[] cases =
        [
            (new(), 400), (good with { Tombstone = true }, 400), (good with { Count = 1001 }, 400), (good with { Partition = 1 }, 404),
            (good with { Key = new("f", "hex") }, 400), (new(Value: new("{} x", "json")), 400), (new(Value: new("", "json")), 400),
            (good with { Headers = [null] }, 400), (new(Value: new(new('x', 10_000)), Count: 1000), 413),
        ];
        foreach ((Draft draft, int status) in cases)
            Assert.Equal(status, (await console.TryAsync("POST", "topics/t/messages", draft)).Status);
        Assert.Equal(404, (await console.TryAsync("POST", "topics/missing/messages", good)).Status);
        Assert.Empty(await console.ReadAllAsync());
    }
}
