using System.Text;
using Sluice.Streams.State;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>
/// What is left of uncommitted changes. A step such as <c>b12</c> sets the key b at the time 2 (its place in the alphabet) to 12, and
/// <c>b-</c> deletes it. An entry is shown with the number of the step that has written it, which is its timestamp.
/// </summary>
public sealed class ChangeBufferTests
{
    [Theory]
    [InlineData("b1 a2 b3", "a2@1 b3@2", 2)]
    [InlineData("a1 a-", "a-@1", 1)]
    [InlineData("a a-", "a-@1", 1)]
    [InlineData("a- a", "a@1", 1)]
    public void The_last_change_of_an_entry_counts(string steps, string entries, long maxTime) =>
        Assert.Equal((entries, maxTime), Play(steps));

    [Theory]
    [InlineData("a1 undo", "", -1)]
    [InlineData("a1 begin b2 c- undo", "a1@0", 1)]
    [InlineData("a1 begin a2 a3 undo", "a1@0", 1)]
    [InlineData("a1 begin a2 a34 a56 a- undo", "a1@0", 1)]
    [InlineData("a1 b2 begin a3 b4 undo", "a1@0 b2@1", 2)]
    [InlineData("a- begin a1 undo", "a-@0", 1)]
    [InlineData("a1 a2 begin undo", "a2@1", 1)]
    [InlineData("a1 begin a2 undo a3 undo undo", "a1@0", 1)]
    public void An_undo_takes_back_the_current_record_and_no_other(string steps, string entries, long maxTime) =>
        Assert.Equal((entries, maxTime), Play(steps));

    [Theory]
    [InlineData("b1 clear", "", -1)]
    [InlineData("b1 clear a2", "a2@2", 1)]
    [InlineData("b1 begin b2 clear undo", "", -1)]
    [InlineData("b1 begin clear a2 undo", "", -1)]
    public void Nothing_comes_back_from_an_earlier_transaction(string steps, string entries, long maxTime) =>
        Assert.Equal((entries, maxTime), Play(steps));

    private static (string Entries, long MaxTime) Play(string steps)
    {
        var buffer = new ChangeBuffer(isTimeOrdered: true);
        foreach ((int index, string step) in steps.Split(' ').Index())
        {
            if (step == "begin") buffer.BeginRecord();
            else if (step == "undo") buffer.UndoRecord();
            else if (step == "clear") buffer.Clear();
            else buffer.Set([(byte)step[0]], step[0] - 'a' + 1, 0, index, Encoding.ASCII.GetBytes(step[1..].Trim('-')), step[^1] == '-');
            if (step is not ("begin" or "undo" or "clear")) buffer.StreamTime = buffer.MaxTime;
        }
        Assert.Equal(buffer.MaxTime, buffer.StreamTime); // Stream time goes back together with the changes.
        return (string.Join(' ', buffer.Entries.ToArray().Select(Show).Order(StringComparer.Ordinal)), buffer.MaxTime);
    }

    private static string Show(RawEntry entry) =>
        $"{(char)entry.Key[0]}{(entry.Cell.Value is { } value ? Encoding.ASCII.GetString(value) : "-")}@{entry.Cell.Timestamp}";
}
