using System.Text.Json;
using Sluice.Operations.Reporting;
using Sluice.Pipes.FromPostgres.Positions;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>
/// Which changes of a slot are written. "50@7" begins the transaction that commits at LSN 50 and time 7, "c" is a change, "]60" ends the
/// transaction, and ">90" is a keepalive. A result has the changes that are written, the position, and what the slot may be told.
/// </summary>
public sealed class StreamCursorTests
{
    private const string Whole = """{"lsn":100,"splitCommitLsn":0,"splitChanges":0,"last":{"lsn":50,"time":7}}""";
    private const string Split = """{"lsn":100,"splitCommitLsn":200,"splitChanges":2,"last":{"lsn":200,"time":7}}""";
    private const string WholeWithoutLast = """{"lsn":100,"splitCommitLsn":0,"splitChanges":0}""";
    private const string SplitWithoutLast = """{"lsn":100,"splitCommitLsn":200,"splitChanges":2}""";

    [Theory]
    [InlineData(Whole, 100, "100@8 c c ]110 >105", "100.0 100.1 | 110 0+0 100@8 | 110")]
    [InlineData(Whole, 100, "100@8 c >900", "100.0 | 100 100+1 100@8 | 100")]
    [InlineData(Whole, 100, "100@8 ]110 >120 130@9", " | 120 0+0 50@7 | 120")]
    [InlineData(Whole, 10, "20@6 c ]30", " | 51 0+0 50@7 | 30")]
    [InlineData(Whole, 10, "20@6 c ]50 >50 50@7 c ]60 >100", " | 100 0+0 50@7 | 100")]
    [InlineData(Whole, 50, "50@7 c ]60 70@9 c ]80", "70.0 | 80 0+0 70@9 | 80")]
    [InlineData(Whole, 51, "51@9 c ]60", "51.0 | 60 0+0 51@9 | 60")]
    [InlineData(Split, 10, "20@6 c ]30 >150 200@7 c c", " | 150 200+2 200@7 | 150")]
    [InlineData(Split, 100, "200@7 c c c", "200.2 | 100 200+3 200@7 | 100")]
    [InlineData(Split, 100, "200@7 c c ]210", " | 210 0+0 200@7 | 210")]
    [InlineData(WholeWithoutLast, 10, "99@6 c ]100", " | 100 0+0 99@ | 100")]
    [InlineData(WholeWithoutLast, 10, "100@8 c ]110", "100.0 | 110 0+0 100@8 | 110")]
    [InlineData(SplitWithoutLast, 100, "200@9 c c c ]210", "200.2 | 210 0+0 200@9 | 210")]
    public void Each_change_is_written_once_wherever_the_slot_starts(string stored, long slotLsn, string messages, string result) =>
        Assert.Equal(result, Read(stored, slotLsn, messages));

    [Theory]
    [InlineData(Whole, 50, "50@8")]
    [InlineData(Whole, 10, "51@7")]
    [InlineData(Whole, 10, ">51")]
    [InlineData(Whole, 10, "20@6 c ]51")]
    [InlineData(Split, 100, "200@8")]
    [InlineData(SplitWithoutLast, 100, "300@7")]
    [InlineData(SplitWithoutLast, 100, ">201")]
    public void A_slot_that_does_not_repeat_the_last_transaction_stops_the_pipe(string stored, long slotLsn, string messages) =>
        Assert.Contains("has lost", Assert.Throws<CommandFailedException>(() => Read(stored, slotLsn, messages)).Message);

    private static string Read(string stored, long slotLsn, string messages)
    {
        var cursor = new StreamCursor(JsonSerializer.Deserialize(stored, PositionJson.Default.StreamPosition), slotLsn, new("shop"));
        List<string> written = [];
        string transaction = "";
        foreach (string message in messages.Split(' '))
        {
            if (message.Split('@') is [var lsn, var time]) cursor.Begin(new(long.Parse(transaction = lsn), long.Parse(time)));
            if (message[0] == ']') cursor.End(long.Parse(message[1..]));
            if (message[0] == '>') cursor.Pass(long.Parse(message[1..]));
            if (message != "c") continue;
            if (!cursor.IsNextChangeWritten) written.Add($"{transaction}.{cursor.Changes}");
            cursor.CountChange();
        }
        StreamPosition now = cursor.Position;
        return $"{string.Join(' ', written)} | {now.Lsn} {now.SplitCommitLsn}+{now.SplitChanges} {now.Last?.Lsn}@{now.Last?.Time} | "
            + cursor.ReadLsn;
    }
}
