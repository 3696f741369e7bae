using Sluice.Streams;
using Sluice.Streams.Runtime;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>Which marks a task takes from the metadata of its offsets.</summary>
public sealed class MarkTests
{
    private readonly TaskMarks _marks = new();

    /// <summary>After some commits of its own, the task reads the value 7 from another instance's commit with a given number.</summary>
    [Theory]
    [InlineData(0, 3, 1, 7)]
    [InlineData(1, 3, 2, 7)]
    [InlineData(1, 3, 1, 3)]
    [InlineData(2, 0, 1, 0)]
    [InlineData(2, -1, 1, 7)]
    public void An_older_commit_only_fills_the_marks_that_have_no_value(int ownCommits, long own, int otherCommit, long expected)
    {
        _marks.Get("m").Value = own;
        for (int i = 0; i < ownCommits; i++) _marks.Write(0);

        _marks.Read(Commit(7, otherCommit));

        Assert.Equal(expected, _marks.Get("m").Value);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(-1, 7)]
    public void A_commit_without_a_number_is_never_the_newest(long own, long expected)
    {
        _marks.Get("m").Value = own;
        byte[] bytes = Convert.FromBase64String(Commit(7));

        _marks.Read(Convert.ToBase64String([.. bytes[..13], .. bytes[25..]])); // The number is the first mark.

        Assert.Equal(expected, _marks.Get("m").Value);
    }

    [Fact]
    public void The_first_commit_of_a_new_owner_is_newer_than_all_that_it_has_read()
    {
        var next = new TaskMarks();
        Mark mark = _marks.Get("m");
        next.Read(Commit(7, number: 5));
        next.Get("m").Value = 2;

        _marks.Read(Commit(7, number: 5));
        _marks.Read(next.Write(0));

        Assert.Equal(2, mark.Value);
    }

    [Theory]
    [InlineData("m", 0, 7)]
    [InlineData("m", 1, -1)]
    [InlineData("other", 0, -1)]
    public void A_mark_is_found_only_by_its_name_and_if_it_is_whole(string name, int missingBytes, long expected) =>
        Assert.Equal(expected, TaskMarks.Find(Convert.ToBase64String(Convert.FromBase64String(Commit(7))[..^missingBytes]), name));

    [Theory]
    [InlineData("step", "layout", "^$")]
    [InlineData("step", "other", "SLU5360")]
    [InlineData("new name", "other", "^$")]
    public void State_in_another_layout_is_refused_unless_its_step_has_a_new_name(string step, string layout, string error)
    {
        var writer = new TaskMarks();
        writer.RequireLayout("step", "layout");
        _marks.RequireLayout(step, layout);

        Exception? failure = Record.Exception(() => _marks.Read(writer.Write(0)));

        Assert.Matches(error, failure?.Message ?? "");
        Assert.True(failure is null or StreamsFailedException { IsFatal: true });
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, false)]
    [InlineData(6, true)]
    public void Only_marks_above_their_saved_value_are_listed_as_raised(long value, bool isListed)
    {
        Mark mark = _marks.Get("m");
        mark.Value = 5;
        _marks.Save();
        mark.Value = value;
        List<(Mark, long)> raised = [(new(), 9)];

        _marks.ListRaised(raised);

        Assert.Equal(isListed ? [(mark, value)] : [], raised);
    }

    [Fact]
    public void The_marks_of_the_most_stores_fit_into_what_a_broker_takes()
    {
        for (int i = 0; i < (3 * TaskMarks.MaxStores) + ReadPartitions.MarksPerOffset; i++) _marks.Set($"{i}", i);

        Assert.InRange(_marks.Write(0).Length, 0, 4096);
    }

    [Fact]
    public void The_marks_of_fed_topics_take_only_the_room_that_is_left()
    {
        _marks.Set("m", 9);
        _marks.Fed = [.. Enumerable.Range(1, 300).Select(id => (id, 1L))];

        string metadata = _marks.Write(0);

        Assert.InRange(metadata.Length, 4096 - 16, 4096);
        Assert.Equal(9, TaskMarks.Find(metadata, "m"));
        Assert.Equal(Enumerable.Range(1, 251), TaskMarks.ReadFed(metadata).Keys.Order());
    }

    private static string Commit(long value, int number = 1)
    {
        var marks = new TaskMarks();
        marks.Set("m", value);
        for (int i = 1; i < number; i++) marks.Write(0);
        return marks.Write(0);
    }
}
