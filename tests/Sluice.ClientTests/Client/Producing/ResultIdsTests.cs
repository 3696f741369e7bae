using Sluice.Producing;
using Xunit;

namespace Sluice.Tests.Client.Producing;

/// <summary>
/// The ids of the results of one consumed event. A result is a word of its topic, key and value, and | begins an attempt of a listener.
/// Equal digits stand for equal ids, of which 0 is the event's own, and + says that the result has kept the sequence number.
/// </summary>
public sealed class ResultIdsTests
{
    [Theory]
    [InlineData("tax tay tbx uax", "0+ 1 2+ 3+")]
    [InlineData("tax tay tax tay", "0+ 1 0+ 1")]
    [InlineData("| tax tax tax tbx tbx", "0+ 1 2 3+ 4")]
    [InlineData("| tax tax tay | tax tay", "0+ 1 2 0+ 2")]
    public void Different_results_get_different_ids_and_the_next_attempt_gets_the_same_ones(string results, string expected)
    {
        Headers consumed = Consume(new() { { "event-id", "own" }, { "event-sequence", "7" } });
        List<string?> ids = ["own"];
        List<string> sent = [];

        foreach (string word in results.Split(' '))
        {
            if (word == "|") consumed.BeginAttempt();
            else Note(ResultIds.Identify(new Headers(consumed), word[..1], [(byte)word[1]], [(byte)word[2]]));
        }

        Assert.Equal(expected, string.Join(' ', sent));

        void Note(Headers result)
        {
            string? id = result.GetString("event-id");
            if (!ids.Contains(id)) ids.Add(id);
            sent.Add($"{ids.IndexOf(id)}{(result.GetString("event-sequence") is null ? "" : "+")}");
        }
    }

    [Fact]
    public void Headers_stay_as_they_are_unless_they_have_the_id_of_a_consumed_event()
    {
        var fresh = new Headers { { "event-id", "own" } };
        Headers withOwnId = new Headers(Consume(fresh)).Add("event-id", "chosen");

        foreach (Headers headers in (Headers[])[fresh, withOwnId, new(withOwnId), Consume(new() { { "tenant", "a" } })])
            Assert.All([1, 2], value => Assert.Same(headers, ResultIds.Identify(headers, "t", [], [(byte)value])));
    }

    private static Headers Consume(Headers headers)
    {
        byte[] bytes = new byte[headers.EncodedSize];
        headers.Write(bytes);
        return Headers.FromRecord(bytes, headers.Count);
    }
}
