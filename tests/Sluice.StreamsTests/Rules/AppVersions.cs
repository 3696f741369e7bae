using Sluice.Streams;
using Sluice.StreamsTests.Watermarks;

namespace Sluice.StreamsTests.Rules;

/// <summary>Topologies that follow one another in the application <c>app</c>.</summary>
internal static class AppVersions
{
    /// <summary>The topics of the stores c and d, and of the repartition r.</summary>
    public const string C = "app-c-changelog", D = "app-d-changelog", R = "app-r-repartition";

    public static Dictionary<string, Action<StreamsBuilder>> Versions { get; } = new()
    {
        ["copy"] = streams => streams.In().To("out"),
        ["count"] = streams => streams.In().GroupByKey().Count("c"),
        ["other"] = streams => streams.From<string, string>("other").GroupByKey().Count("c"),
        ["both"] = streams => streams.In().Merge(streams.From<string, string>("other")).GroupByKey().Count("c"),
        ["relayed"] = streams => streams.In().Repartition("r").GroupByKey().Count("c"),
        ["renamed"] = streams => streams.In().GroupByKey().Count("d"),
        ["added"] = streams => Array.ForEach(["c", "d"], name => streams.In().GroupByKey().Count(name)),
        ["regrouped"] = streams => streams.Table<string, string>("in", "c").GroupBy("r", value => value).Count("d"),
        ["unfit"] = streams => streams.In().Process<IComparable>("c", (_, state) => state.Clear()),
    };
}
