using Sluice.Hosting;
using Sluice.Streams;
using Sluice.Streams.Hosting;
using Sluice.Streams.Runtime;
using Sluice.StreamsTests.Watermarks;
using Xunit;
using static Sluice.StreamsTests.Rules.AppVersions;

namespace Sluice.StreamsTests.Rules;

/// <summary>Which steps a new version may have. <see cref="PlayedCluster"/> has the notation.</summary>
public sealed class StepChecksTests
{
    private const string OfEurope = "app-eu-c-changelog";

    [Theory]
    [InlineData("renamed", $"{C}=s", $"in-0@1+{C}=1", "\"c\"")]
    [InlineData("renamed", $"{C}=s {D}=", "in-0@1", "\"c\"")]
    [InlineData("renamed", $"{C}=,s app-b-changelog=s", "in-0@1+", "\"b\", \"c\"")]
    [InlineData("renamed", $"{C}=", "in-0@1+", null)]
    [InlineData("renamed", $"{C}=s", "in-0@0+ other-0@1+", null)]
    [InlineData("renamed", $"{C}=s {D}=", $"in-0@1+{D}=0", null)]
    [InlineData("renamed", $"{C}=s {D}=s", "in-0@1", null)]
    [InlineData("renamed", "app-retired-changelog=s web-c-changelog=s app-important-orders=s", "in-0@1+", null)]
    [InlineData("added", $"{C}=s", $"in-0@1+{C}=1", null)]
    public async Task A_step_seems_renamed_if_it_would_begin_empty_after_records_while_other_state_is_unused(
        string version, string topics, string offsets, string? unused)
    {
        await using var cluster = new PlayedCluster($"in=a {topics}", offsets);
        cluster.Options.RetiredStores.Add("retired");

        Assert.Matches(NameUnused(unused), await cluster.StartAsync(version));
    }

    [Theory]
    [InlineData("app app-eu", "in-0@1+", null)]
    [InlineData("app app-us", "in-0@1+", "\"eu-c\"")]
    [InlineData("app app-eu", $"in-0@1+{OfEurope}=0", "\"eu-c\"")]
    public async Task A_changelog_belongs_to_a_group_with_a_longer_name_unless_an_own_offset_names_it(
        string groups, string offsets, string? unused)
    {
        await using var cluster = new PlayedCluster($"in=a {OfEurope}=s", offsets);
        cluster.Group.AllIds = groups;

        Assert.Matches(NameUnused(unused), await cluster.StartAsync("renamed"));
    }

    /// <summary>The step d counts the rows of the table c, behind the repartition r.</summary>
    [Theory]
    [InlineData($"{C}=s", "in-0@1+", true)]
    [InlineData($"{C}=s {R}=r", "in-0@1+", true)]
    [InlineData($"{C}=", "in-0@1+", false)]
    [InlineData($"{C}=S", "", false)]
    [InlineData($"{C}=s {R}= {D}=", "in-0@1+", true)]
    [InlineData($"{C}=s {R}=r {D}=", "in-0@1+", false)] // The rows of the first start are on their way.
    [InlineData($"{C}=s {R}=r {D}=", $"in-0@1+ {R}-0@1+", true)]
    [InlineData($"{C}=s {R}=r {D}=s", $"in-0@1+ {R}-0@1+", false)]
    [InlineData($"{C}=s {R}= {D}=", $"in-0@1+ {R}-0@0+{D}=0", false)]
    [InlineData($"{C}=s {R}= {D}=", $"in-0@1+ {R}-0@0", false)]
    public async Task A_new_aggregation_is_refused_if_its_table_has_rows_already(string topics, string offsets, bool isRefused)
    {
        await using var cluster = new PlayedCluster($"in=a {topics}", offsets);

        Assert.Matches(isRefused ? $@"SLU5321 The step d is new, .* in {C}\. .*reset app " : "^$", await cluster.StartAsync("regrouped"));
    }

    [Fact]
    public async Task A_type_that_cannot_be_stored_is_refused_at_the_first_start()
    {
        await using var cluster = new PlayedCluster("in=", "");

        Assert.Matches($"SLU5320.*{C}", await cluster.StartAsync("unfit"));
    }

    /// <summary>The instance gets no further than its global table, which never loads.</summary>
    [Theory]
    [InlineData("copy", ExhaustedAction.BlockPartition, "^$")]
    [InlineData("count", ExhaustedAction.BlockPartition, "SLU5327.*app-dropped-records")]
    [InlineData("copy", ExhaustedAction.DeadLetter, "SLU5307.*in.app.DLT")]
    public async Task An_instance_warns_of_the_failure_topics_that_its_steps_may_need_and_goes_on(
        string version, ExhaustedAction action, string warning)
    {
        await using var cluster = new PlayedCluster("in=", "") { DeniedTopic = "app-dropped-records" };
        DirectoryInfo folder = Directory.CreateTempSubdirectory("sluice-streams-");
        StreamsOptions options = cluster.Options;
        (options.Retry.WhenExhausted, options.DeadLetter.AutoCreate, options.StateDirectory) = (action, false, folder.FullName);
        var loading = Stub.Of<ITable<string, string>>((_, arguments) => Task.Delay(Timeout.Infinite, (CancellationToken)arguments[0]!));
        StreamsContext context = cluster.CreateContext(Versions[version] + (streams => streams.In().Join(loading, value => value)));
        var app = new StreamsApplication(context, null!);

        await app.StartAsync(TestContext.Current.CancellationToken);
        await Until.TrueAsync(() => app.Awaited == "its global tables.");
        await app.StopAsync(TestContext.Current.CancellationToken);

        folder.Delete(recursive: true);
        Assert.Matches(warning, context.Tally.LastError?.Message ?? "");
        Assert.True(context.Tally.LastError is null or KafkaException { IsRetriable: true });
    }

    private static string NameUnused(string? stores) =>
        stores is null ? "^$" : $"SLU5328 The application app no longer uses its state in {stores}, and \"d\" would begin empty";
}
