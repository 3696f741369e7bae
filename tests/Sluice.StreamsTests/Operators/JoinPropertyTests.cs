using System.Text;
using Sluice.Streams;
using Sluice.StreamsTests.Watermarks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

/// <summary>Outer joins of streams whose records are a few milliseconds out of order, against a plain computation.</summary>
public sealed class JoinPropertyTests
{
    [Theory]
    [InlineData(2, 2, 0)]
    [InlineData(0, 3, 0)]
    [InlineData(3, 0, 0)]
    [InlineData(0, 0, 1)]
    [InlineData(1, 3, 2)]
    [InlineData(0, 2, 2)]
    public async Task A_result_is_missing_only_for_a_record_that_is_reported_as_late_and_none_is_late_within_the_grace_period(
        int beforeMs, int afterMs, int graceMs)
    {
        var within = new JoinWindow(TimeSpan.FromMilliseconds(beforeMs), TimeSpan.FromMilliseconds(afterMs));
        for (int seed = 0; seed < 20; seed++)
        {
            var driver = new TopologyDriver(streams => streams.In()
                .OuterJoin("j", streams.From<string, string>("right"), within, TimeSpan.FromMilliseconds(graceMs))
                .Select(pair => $"{pair.Left}+{pair.Right}").To("out"));
            bool isPunctual = seed % 2 == 0;
            Sent[] sent = await PlayAsync(driver, new Random(seed), maxDelayMs: isPunctual ? graceMs : 8);

            string[] late = [.. driver.Drops.Select(drop => Encoding.UTF8.GetString(drop.Kept!.Value.Value!.Value.Span))];
            var pairs = (from left in sent
                         where left.IsLeft
                         from right in sent
                         where !right.IsLeft && right.Key == left.Key
                         where right.Time >= left.Time - beforeMs && right.Time <= left.Time + afterMs
                         select new[] { left, right }).ToList();
            string[] paired = [.. driver.Values<string>("out").Where(result => result![0] != '+' && result[^1] != '+')!];
            Assert.Distinct(paired);
            Assert.Empty(paired.Except(pairs.Select(Show)));
            Assert.Empty(pairs.Where(pair => !pair.Any(one => late.Contains(one.Name))).Select(Show).Except(paired));
            if (!isPunctual) continue;
            var alone = sent.Except(pairs.SelectMany(pair => pair)).Select(one => one.IsLeft ? $"{one.Name}+" : $"+{one.Name}");
            Assert.Equal(alone.Order(), driver.Values<string>("out").Except(paired).Order());
            Assert.Empty(late);
        }
    }

    private static string Show(Sent[] pair) => $"{pair[0].Name}+{pair[1].Name}";

    private static async Task<Sent[]> PlayAsync(TopologyDriver driver, Random random, int maxDelayMs)
    {
        Sent[] sent =
        [
            .. from number in Enumerable.Range(0, 40)
               select new Sent(number, random.Next(2) == 0, $"{random.Next(2)}", 100 + (number / 2) - random.Next(maxDelayMs + 1)),
        ];
        foreach (Sent one in sent)
        {
            await driver.PipeAsync(one.IsLeft ? "in" : "right", one.Key, one.Name, one.Time);
            driver.Commit();
        }
        await driver.PipeAsync("in", "closes all windows", "end", time: 1000);
        return sent;
    }

    private sealed record Sent(int Number, bool IsLeft, string Key, int Time)
    {
        public string Name => $"{Number}@{Time}";
    }
}
