using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>
/// Which rows of a batch get a probe, which stand, and which are withdrawn. A row is a word of its key, its id, and the second at which it
/// is due. In place of that, - is a cancellation, = an ordinary event, and ? has damaged headers. Rows are numbered from 1.
/// </summary>
public sealed class ProbeTests
{
    [Theory]
    [InlineData("a1:29 b1:30", "", "1", "1 2", "")]
    [InlineData("a1:= a1:0 a2:0 b1:=", "", "1", "2 3", "")]
    [InlineData("a1:0 a1:-", "", "", "", "1")]
    [InlineData("a1:0 a1:99", "", "", "2", "1")]
    [InlineData("a1:0 a2:0 b1:0", "a1:- c1:- a2:= b1:99", "1", "2", "1 3")]
    [InlineData("a1:? a1:0", "a1:?", "1", "2", "")]
    [InlineData("-1:0 -1:-", "", "", "", "")]
    public void A_key_with_an_event_that_is_due_soon_is_probed_under_the_number_of_its_first_row(
        string batch, string later, string probed, string standing, string withdrawn)
    {
        List<StoredEvent> rows = [.. $"{batch} {later}".Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
        int count = batch.Split(' ').Length;
        var events = new ScheduledEvents(rows[..count]);

        rows[count..].ForEach(events.OnLaterEvent);

        List<StoredEvent> probes = events.CreateProbes(nowMs: 1_000_000);
        Assert.Equal((probed, standing, withdrawn), (Show(probes), Show(events.Standing), Show(events.Withdrawn)));
        Assert.All(probes, static probe => Assert.Equal(
            (null, null, "sluice-outbox-probe"),
            (probe.Value, probe.EarlierFailure, StoredHeaders.Read(probe.Headers).GetString(ScheduleHeaders.Cancel))));
    }

    [Fact]
    public async Task A_probe_that_arrives_does_not_count_as_its_event()
    {
        var send = new OrderedSend(Stub.Of<IProducer<byte[], byte[]>>(static (_, _) => default(ValueTask<DeliveryResult>)), () => true);
        StoredEvent probe = RuleTests.Parse("ta1")[0];

        Assert.Equal(probe.KeyHash, Assert.Single(await send.ProbeAsync([probe])));
        Assert.Empty(send.Published);
    }

    private static string Show(IEnumerable<StoredEvent> events) => string.Join(' ', events.Select(static one => one.Sequence));

    private static StoredEvent Parse(string word, int index)
    {
        Headers headers = word[3..] switch
        {
            "-" or "?" => new() { { ScheduleHeaders.Cancel, word[1..2] } },
            "=" => new() { { ScheduleHeaders.Id, word[1..2] } },
            string second => new() { { ScheduleHeaders.Id, word[1..2] }, { ScheduleHeaders.DeliverAt, $"1{second.PadLeft(3, '0')}000" } },
        };
        byte[] stored = StoredHeaders.Write(headers)[..^(word[3] == '?' ? 1 : 0)];
        bool hasKey = word[0] != '-';
        return new("later", hasKey ? [(byte)word[0]] : null, [1], stored, hasKey ? word[0] : null)
        {
            Sequence = index + 1,
            EarlierFailure = new("down", BlocksTopic: true),
        };
    }
}
