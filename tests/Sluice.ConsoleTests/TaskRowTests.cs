using Sluice.WebConsole.Groups;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class TaskRowTests
{
    [Fact]
    public void A_task_shows_who_runs_it_who_will_and_who_copies_its_state()
    {
        (StreamsTask moving, StreamsTask waiting) = (new("2", 0), new("10", 1));
        var group = new GroupDescription("app", GroupKind.Streams, GroupState.Reconciling, 1,
        [
            new("a", "c", "h", []) { Streams = new("p", 0, new([moving], [], []), new([waiting], [], []), null) },
            new("b", "c", "h", []) { Streams = new("q", 0, new([], [moving], []), new([moving], [], []), null) },
        ])
        {
            Topology = new(0, [new("2", ["in"], [], ["by-key"], []), new("10", [], ["by-key"], [], [])]),
        };

        Assert.Equal(
            ["2_0 in a>b b", "10_1 by-key >a "],
            TaskRow.List(group).Select(row => $"{row.Name} {row.Topics[0]} {row.Active}>{row.Target} {string.Concat(row.Standbys)}"));
    }
}
