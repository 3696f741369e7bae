using Sluice.Mirroring;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>
/// Which settings the share group g gets on the target, and when the mirror fails because g would drop its failed jobs there. In the
/// lists of settings, a ~ marks a default, and "letters" and "keep" are short for the names of two settings.
/// </summary>
public sealed class GroupSettingsTests
{
    private const string Letters = "errors.deadletterqueue.topic.name", Keep = "sluice.share.keep.failed.jobs";

    private readonly PlayedMirror _mirror = new();
    private readonly List<string> _events = [];
    private string[] _readers = ["g"];
    private short _shareVersion = 2;

    public GroupSettingsTests()
    {
        _mirror.Source.GroupKind = GroupKind.Share;
        _mirror.Source.Answers[nameof(IAdminClient.ListConfigTargetsAsync)] = static _ => Stub.List(ConfigTarget.Group("g"));
        _mirror.Target.Answers[nameof(IAdminClient.AlterConfigAsync)] = AlterAsync;
        _mirror.Target.Answers[nameof(IAdminClient.DescribeFeaturesAsync)] = _ =>
            Task.FromResult(new ClusterFeatures(0, new Dictionary<string, FeatureLevels> { ["share.version"] = new(_shareVersion, 0, 2) }));
    }

    /// <summary>The target refuses the value "bad". A request that only validates begins with a ?.</summary>
    [Theory]
    [InlineData("a=1 b=2 ~c=3", "a=1", false, "b=2")]
    [InlineData("a=1", "~a=1", true, "?a=1")]
    [InlineData("a=1", "a=1", false, "")]
    [InlineData("a=1 b=bad", "", false, "a=1,b=bad ?a=1 ?a=1,b=bad a=1 differs")]
    [InlineData("a=1 b=bad", "", true, "?a=1,b=bad ?a=1 ?a=1,b=bad ?a=1 differs")]
    [InlineData("letters=bad", "", false, "letters=bad ?letters=bad fails")]
    public async Task A_group_gets_the_own_settings_that_it_lacks_and_that_the_target_accepts(
        string source, string target, bool isDryRun, string events) =>
        Assert.Equal(events, await CopyAsync(source, target, _mirror.Context.Options with { IsDryRun = isDryRun }));

    [Theory]
    [InlineData("dlq", "t|dlq", false, true, "letters=dlq")]
    [InlineData("dlq", "t", true, true, "letters=dlq")]
    [InlineData("unborn", "t", false, true, "letters=unborn")]
    [InlineData("dlq", "t", false, true, "fails")]
    [InlineData("dlq", "t", false, false, "")]
    [InlineData("q", "t", false, true, "fails")]
    public async Task A_queue_that_reads_a_copied_topic_needs_its_dead_letter_topic(
        string letters, string copied, bool isOnTarget, bool readsCopies, string events)
    {
        (_mirror.Source.Others["dlq"], _mirror.Source.Others["q"], _readers) = (new(""), new(""), readsCopies ? ["g"] : []);
        if (isOnTarget) _mirror.Target.Others["dlq"] = new("");

        Assert.Equal(events, await CopyAsync($"letters={letters}", "", _mirror.Context.Options with { Topics = new(copied, null) }));
    }

    [Theory]
    [InlineData("letters=q", "fails"), InlineData("letters=", "letters="), InlineData("a=1", "a=1")]
    public async Task Dead_letters_need_a_target_that_writes_them(string source, string events)
    {
        _shareVersion = 1;

        Assert.Equal(events, await CopyAsync(source, ""));
    }

    [Theory]
    [InlineData("~keep=true", "", "g", "fails")]
    [InlineData("~keep=true ~letters=", "~keep=false ~letters=", "g", "fails")]
    [InlineData("~keep=true", "", "other", "")]
    [InlineData("~keep=true", "~keep=true", "g", "")]
    [InlineData("~keep=true", "letters=", "g", "")]
    [InlineData("~keep=true", null, "g", "")]
    [InlineData("~keep=false", "", "g", "")]
    [InlineData("~keep=true letters=", "", "g", "letters=")]
    public async Task A_queue_whose_failed_jobs_the_source_keeps_needs_a_target_that_keeps_them(
        string source, string? target, string reader, string events)
    {
        _readers = [reader];

        Assert.Equal(events, await CopyAsync(source, target));
    }

    [Theory]
    [InlineData(GroupKind.Share, "a=1"), InlineData(GroupKind.Consumer, "")]
    public async Task A_source_that_cannot_list_settings_is_asked_for_its_queues(GroupKind kind, string events)
    {
        _mirror.Source.GroupKind = kind;
        _mirror.Source.Answers[nameof(IAdminClient.ListConfigTargetsAsync)] =
            static _ => throw new KafkaException(new(ErrorCode.UnsupportedVersion, "SLU1", "No."));

        Assert.Equal(events, await CopyAsync("a=1 ~keep=true", kind == GroupKind.Share ? "~keep=true" : ""));
    }

    [Fact]
    public async Task A_group_is_tried_again_if_the_target_is_busy() => Assert.Equal("a=busy again", await CopyAsync("a=busy", ""));

    private static void Describe(PlayedSide side, string? settings)
    {
        Dictionary<string, ConfigValue>? all = settings?.Replace("letters", Letters, StringComparison.Ordinal)
            .Replace("keep", Keep, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static one => one.Split('=')).ToDictionary(
                static one => one[0].TrimStart('~'),
                static one => new ConfigValue(one[1], one[0][0] == '~' ? ConfigOrigin.Default : ConfigOrigin.Group));
        side.Answers[nameof(IAdminClient.DescribeConfigsAsync)] = side.Answers[nameof(IAdminClient.DescribeNamedConfigsAsync)] =
            arguments => Stub.List(
                from target in (IEnumerable<ConfigTarget>)arguments[0]!
                select new AdminResult<ConfigTarget, IReadOnlyDictionary<string, ConfigValue>>(target, all));
    }

    private Task AlterAsync(object?[] arguments)
    {
        string changes = string.Join(',', ((IEnumerable<ConfigChange>)arguments[1]!).Select(static one => $"{one.Name}={one.Value}"));
        _events.Add((arguments[2] is true ? "?" : "") + changes.Replace(Letters, "letters", StringComparison.Ordinal));
        return changes.Split('=')[^1] switch
        {
            "bad" => throw new KafkaException(new(ErrorCode.InvalidConfig, "SLU1", "No.")),
            "busy" => throw new KafkaException(new(ErrorCode.NotController, "SLU1", "Later.", IsRetriable: true)),
            _ => Task.CompletedTask,
        };
    }

    private async Task<string> CopyAsync(string source, string? target, MirrorOptions? options = null)
    {
        Describe(_mirror.Source, source);
        Describe(_mirror.Target, target);
        await Task.WhenAll(_mirror.Source.RefreshAsync(), _mirror.Target.RefreshAsync());
        var report = new MirrorReport(Stub.Of<IReporter>(Hear), _mirror.Time);
        MirrorContext context = _mirror.Context with { Options = options ?? _mirror.Context.Options, Report = report };

        if (!await new GroupSettingsCopy(context, _readers.ToHashSet()).RunAsync()) _events.Add("again");

        report.ShowDifferences();
        return string.Join(' ', _events);
    }

    private object? Hear(string call, object?[] arguments)
    {
        if (call == nameof(IReporter.Explain)) return arguments[0] as CommandFailedException;
        _events.Add(call == nameof(IReporter.Warn) ? "differs" : "fails");
        return 0;
    }
}
