using Microsoft.Extensions.Time.Testing;
using Sluice.Confluent;
using Xunit;

namespace ConfluentApplication;

/// <summary>In a step, a letter is a record for that topic that fails, a dot is half a second, and ! disposes the producer.</summary>
public sealed class FailureLogTests
{
    [Theory]
    [InlineData("..!", "")]
    [InlineData("abc.", "a record to a")]
    [InlineData("abc..", "a record to a; 2 records, the last one to c")]
    [InlineData("ab..c..", "a record to a; a record to b; a record to c")]
    [InlineData("a..bc", "a record to a; a record to b")]
    [InlineData("ab!", "a record to a; a record to b")]
    [InlineData("!ab", "a record to a; a record to b")]
    public void The_first_failure_is_logged_at_once_and_those_that_follow_in_one_line_a_second(string steps, string expected)
    {
        var time = new FakeTimeProvider();
        List<string> lines = [];
        using var handler = new HandlerLog("producer", SyslogLevel.Error, line => lines.Add(string.Concat(line.Message.Split('"'))));
        using var log = new FailureLog(handler, time);

        foreach (char step in steps)
        {
            if (step == '.') time.Advance(TimeSpan.FromMilliseconds(500));
            else if (step == '!') log.Dispose();
            else log.Add($"{step}", new Error(ErrorCode.Local_MsgTimedOut, "Too late."));
        }

        IEnumerable<string> records = expected.Split("; ", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(records.Select(what => $"SLU2017 The producer could not deliver {what}. Too late."), lines);
    }
}
