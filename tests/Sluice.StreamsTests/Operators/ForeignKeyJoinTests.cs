using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class ForeignKeyJoinTests
{
    [Fact]
    public async Task A_row_with_many_subscribers_reaches_all_in_several_units_also_across_a_restart()
    {
        var driver = new TopologyDriver(Define);
        for (int id = 1; id <= 600; id++) driver.Add("staff", id, new Employee("clerk", Boss: 0), time: 0);
        await driver.RunAsync();
        driver["out"].Clear();
        driver.Add("staff", 0, new Employee("ann", Boss: null), time: 0);
        await driver.Core.RunAsync(maxUnits: 1, CancellationToken.None);
        Assert.InRange(driver["app-bosses-response-repartition"].Count - 600, 1, 599);
        driver.Restart();
        await driver.RunAsync();
        Assert.Equal([new("ann/", 1), new("clerk/ann", 600)], driver.Values<string>("out").CountBy(text => text!));
    }

    [Fact]
    public async Task A_response_for_an_earlier_foreign_key_gives_no_result()
    {
        var driver = new TopologyDriver(Define);
        await driver.PipeAsync("staff", 1, new Employee("ann", Boss: null));
        await driver.PipeAsync("staff", 2, new Employee("bob", Boss: null));
        driver.Add("staff", 3, new Employee("cy", Boss: 1), time: 0);
        await driver.PipeAsync("staff", 3, new Employee("cy", Boss: 2));
        await driver.PipeAsync("staff", 1, new Employee("anna", Boss: null));
        Assert.Equal("ann/ bob/ cy/bob anna/", driver.Text("out"));
    }

    private static void Define(StreamsBuilder streams)
    {
        var staff = streams.Table<int, Employee>("staff");
        staff.LeftJoin("bosses", staff, employee => employee.Boss).Select(pair => $"{pair.Left.Name}/{pair.Right?.Name}").To("out");
    }

    private sealed record Employee(string Name, int? Boss);
}
