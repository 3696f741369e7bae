using Sluice.Streams;

namespace Sluice.StreamsTests.Oracle;

/// <summary>The topology of StreamsOracle.java. Aggregates are texts that show which values they have got, and in which order.</summary>
internal static class OracleTopology
{
    public static void Define(StreamsBuilder streams, OracleCase input, IReadOnlyDictionary<string, string> global)
    {
        var left = streams.From<string, string>("left");
        var right = streams.From<string, string>("right");
        var first = streams.Table<string, string>("first");
        DefineStreams(left, right);
        DefineWindows(left.GroupByKey(), input);
        DefineTables(first, streams.Table<string, string>("second"));

        var within = new JoinWindow(Ms(input.Before), Ms(input.After));
        left.Join("inner", right, within, Ms(input.Grace)).Select(Show).To("inner");
        left.LeftJoin("lefty", right, within, Ms(input.Grace)).Select(Show).To("lefty");
        var outer = left.OuterJoin("outer", right, within, Ms(input.Grace)).Select(Show);
        outer.To("outer");
        outer.Where(value => !IsEven(value)).GroupByKey().Window(TimeWindows.Tumbling(Ms(input.Size), Ms(input.Grace)))
            .Count("after-join").Where(count => count % 2 == 1).To("after-join");
        right.LeftJoin("self", right, within, Ms(input.Grace)).Select(Show).To("self");
        right.Join("once", left, within, Ms(input.Grace)).Select(Show)
            .OuterJoin("twice", left, within, Ms(input.Grace)).Select(Show).To("twice");
        left.Join(first).Select(Show).To("lookup");
        left.LeftJoin(first).Select(Show).To("left-lookup");
        left.Join(global, Group).Select(Show).To("global-lookup");
        left.LeftJoin(global, Group).Select(Show).To("global-left-lookup");
    }

    private static void DefineStreams(KStream<string, string> left, KStream<string, string> right)
    {
        left.Merge(right).Where(value => value is not null).SelectMany(value => new[] { value, value + "0" })
            .Map((key, value) => (Group(value), Pair(key, value))).To("stateless");
        var branches = left.Branch(IsEven);
        branches[0].To("even");
        branches[1].To("others");
        left.GroupByKey().Count("count").To("count");
        left.GroupByKey().Reduce("reduce", (sum, value) => value.EndsWith('7') ? null : Pair(sum, value)).To("reduce");
        right.GroupBy("regrouped", Group).Aggregate("aggregate", () => "0", Pair).To("aggregate");
        right.ToTable("latest").To("latest");
    }

    private static void DefineWindows(GroupedStream<string, string> keys, OracleCase input)
    {
        TimeSpan size = Ms(input.Size), hop = Ms(input.Hop), grace = Ms(input.Grace);
        Write(In(TimeWindows.Tumbling(size, grace)).Count("tumbling"));
        Write(In(TimeWindows.Hopping(size, hop, grace)).Reduce("hopping", Pair));
        Write(In(TimeWindows.Sliding(size, grace)).Aggregate("sliding", () => "0", Pair));
        var sessions = In(TimeWindows.Session(hop, grace));
        Write(sessions.Aggregate("session", () => "0", Pair, (one, other) => $"{one}|{other}"));
        sessions.Count("session-count").To("session-count");
        sessions.Reduce("session-reduce", Pair).To("session-reduce");

        WindowedStream<string, string> In(TimeWindows windows) =>
            keys.Window(input.Retention == 0 ? windows : windows.WithRetention(Ms(input.Retention)));

        static void Write<T>(WindowedTable<string, T> table)
        {
            table.To(table.Name);
            table.WhenClosed().To(table.Name + "-final");
        }
    }

    private static void DefineTables(KTable<string, string> first, KTable<string, string> second)
    {
        var mapped = first.Where(IsEven).Select(value => value + "1");
        mapped.To("table-mapped");
        first.Join(second).Select(Show).To("table-inner");
        first.LeftJoin(second).Select(Show).To("table-left");
        first.OuterJoin(second).Select(Show).To("table-outer");
        first.Join(second).Select(Show).Join(second).Select(Show).To("table-twice");
        first.LeftJoin(second).Select(Show).OuterJoin(second).Select(Show).To("table-twice-outer");
        first.Join(mapped).Select(Show).To("table-self");
        first.Join("fk-inner", second, value => Group(value)).Select(Show).To("fk-inner");
        first.LeftJoin("fk-left", second, value => Group(value)).Select(Show).To("fk-left");
        second.LeftJoin("fk-view", mapped, value => Group(value)).Select(Show).To("fk-view");
        var groups = first.GroupBy("groups", Group);
        groups.Count("table-count").To("table-count");
        groups.Reduce("table-reduce", Pair, Subtract).To("table-reduce");
        mapped.OuterJoin(second).Select(Show).GroupBy("pairs", Group).Aggregate("chain", () => "0", Pair, Subtract).To("chain");
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static string Show<TLeft, TRight>(Joined<TLeft, TRight> pair) => $"{pair.Left}+{pair.Right}";

    private static string Pair(string? one, string? other) => $"{one}+{other}";

    private static string Subtract(string sum, string value) => $"{sum}-{value}";

    private static bool IsEven(string? value) => value is not null && value[^1] % 2 == 0;

    private static string? Group(string? value) => value is null || value.EndsWith('9') ? null : $"k{value[^1] % 3}";
}
