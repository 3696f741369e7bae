using System.Text;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>Which records reach the handler, and what the listener notes of them on their way.</summary>
public sealed class ArrivingRecordTests : PartFixture
{
    [Theory]
    [InlineData("", "")]
    [InlineData("keys", "hash")]
    [InlineData("letters", "hash copies topics")]
    [InlineData("letters unmanaged", "hash copies")]
    [InlineData("retry", "hash copies topics trims")]
    [InlineData("queue", "hash copies")]
    [InlineData("queue retry", "hash copies")]
    [InlineData("queue release", "hash copies")]
    [InlineData("queue skip", "")]
    public void A_listener_keeps_bytes_and_creates_topics_ahead_only_as_far_as_its_options_need_them(string options, string expected)
    {
        if (Has("keys")) Options.Ordering = Ordering.PerKey;
        if (Has("retry")) Options.Retry.TopicDelays.Add(TimeSpan.Zero);
        if (Has("letters")) Options.Retry.WhenExhausted = ExhaustedAction.DeadLetter;
        if (Has("release")) Options.Retry.WhenExhausted = ExhaustedAction.Release;
        if (Has("skip")) Options.Retry.WhenExhausted = ExhaustedAction.Skip;
        (Options.IsShareGroup, Options.DeadLetter.AutoCreate) = (Has("queue"), !Has("unmanaged"));
        var capture = new ByteCapture(Runtime);
        IDeserializer<string> texts = capture.Wrap(Serdes.Get<string>());

        texts.Deserialize([1], isNull: false, new(MessageComponentType.Key, "orders"));
        texts.Deserialize([2], isNull: false, new(MessageComponentType.Value, "orders"));

        string?[] found =
        [
            capture.Records is [{ KeyHash: not null }] ? "hash" : null,
            capture.Records is [{ Key: [1], Value: [2] }] ? "copies" : null,
            new FailureTopics(Runtime).IsPending("orders.g.DLT") ? "topics" : null,
            Runtime.ReadsRetryTopics ? "trims" : null,
        ];
        Assert.Equal(expected, string.Join(' ', found.OfType<string>()));

        bool Has(string option) => options.Split(' ').Contains(option);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_tombstone_is_withheld_only_from_a_handler_of_changes(bool isTombstone)
    {
        ConsumeResult<string, string> text = new() { Topic = "orders", Headers = [], IsTombstone = isTombstone };
        ConsumeResult<string, Change<Paid>> change = new() { Topic = "orders", Headers = [], IsTombstone = isTombstone };

        Assert.Equal((true, !isTombstone), (Runtime.Admit(ref text), Runtime.Admit(ref change)));
    }

    [Theory]
    [InlineData("Paid", """{"order":1}""", "Paid { Order = 1 } as Paid")]
    [InlineData("Refunded", null, " as ")]
    [InlineData("Refunded", """{"order":1}""", "the Value at 7 is unreadable")]
    [InlineData("Paid", "{", "the Value at 7 is unreadable")]
    public async Task A_record_that_was_unreadable_is_checked_and_read_again_like_a_new_one(string type, string? json, string expected)
    {
        var headers = new Headers { { "event-type", type } };
        var bytes = new RecordBytes(null, null, json is null ? null : Encoding.UTF8.GetBytes(json));
        Job job = TakeJob<Paid>(new() { Topic = "orders", Offset = 7, Headers = headers }, bytes, poison: new IOException());

        bool isRead = await new UnreadRecords<string, Paid>(Runtime, Serdes.Get<string>(), Serdes.Get<Paid>()).TryReadAsync(job);

        string found = job.Failure is DeserializationException failure
            ? $"the {failure.Component} at {failure.Position!.Value.Offset.Value} is unreadable"
            : $"{((TypedRun<string, Paid>)job.Run).Records[0].Value} as {headers.ConsumedAs?.Name}";
        Assert.Equal((expected, job.Failure is null), (found, isRead));
    }

    private sealed record Paid(int Order);
}
