using Sluice.Outbox.EntityFrameworkCore;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

public sealed class EventFateTests
{
    [Theory]
    [InlineData("SaveBegins", "Waiting", "Waiting Waiting Waiting Waiting Forgotten")]
    [InlineData("SaveBegins", "Stored", "Waiting Waiting Waiting Waiting Done")]
    [InlineData("SaveBegins", "LeftOver", "Forgotten LeftOver Refused Forgotten Forgotten")]
    [InlineData("SaveBegins", "Undone", "Forgotten Undone Refused Forgotten Forgotten")]
    [InlineData("SaveBegins", "Owed", "Owed Owed Owed Owed Owed")]
    [InlineData("SaveBegins", "HeldBack", "HeldBack HeldBack HeldBack HeldBack HeldBack")]
    [InlineData("WorkEnds", "Waiting", "Owed Waiting Refused Forgotten Forgotten")]
    [InlineData("WorkEnds", "LeftOver", "LeftOver LeftOver LeftOver LeftOver LeftOver")]
    [InlineData("Repeated", "Done", "Waiting Undone Undone Undone Undone")]
    public void The_change_decides_when_it_is_none_pending_unclear_gone_or_untracked(string moment, string state, string expected) =>
        Assert.Equal(expected, string.Join(' ', Enum.GetValues<ChangeState>()
            .Select(change => EventFate.Next(Enum.Parse<EventState>(state), Enum.Parse<Moment>(moment), change))));

    [Theory]
    [InlineData("ChangesWritten", "Waiting LeftOver Undone HeldBack", "Owed")]
    [InlineData("ChangesWrittenEarly", "LeftOver", "HeldBack")]
    [InlineData("Inserted", "Owed", "Stored")]
    [InlineData("WriteUndone", "HeldBack Owed Stored", "Waiting")]
    [InlineData("Accepted", "Waiting LeftOver Undone Stored", "Done")]
    [InlineData("OriginFailed", "Waiting Undone", "LeftOver")]
    [InlineData("Reloaded", "Waiting", "Undone")]
    [InlineData("AddedAgain", "LeftOver Undone HeldBack", "Forgotten")]
    public void Any_other_moment_moves_only_these_states(string moment, string moved, string target)
    {
        foreach (EventState state in Enum.GetValues<EventState>())
        {
            EventState expected = moved.Split(' ').Contains($"{state}") ? Enum.Parse<EventState>(target) : state;
            Assert.All(Enum.GetValues<ChangeState>(), change =>
                Assert.Equal(expected, EventFate.Next(state, Enum.Parse<Moment>(moment), change)));
        }
    }
}
