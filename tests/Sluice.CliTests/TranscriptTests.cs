using System.Globalization;
using Sluice.CliTests.Replay;
using Xunit;

namespace Sluice.CliTests;

public sealed class TranscriptTests
{
    private static readonly string Folder = Repository.PathOf("tests/Sluice.CliTests/Transcripts");

    public static TheoryData<string> Names(bool areQuick) =>
    [
        .. Directory.GetFiles(Folder).Where(path => File.ReadLines(path).Contains("@ quick") == areQuick)
            .Select(static path => Path.GetFileNameWithoutExtension(path))
            .Where(static name => name.Contains(ReplayOptions.Filter, StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(Names), true)]
    public void Commands_print_what_was_recorded(string name) => Play(name);

    [Theory(SkipTestWithoutData = true)]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Names), false)]
    public void Commands_that_take_longer_print_what_was_recorded(string name) => Play(name);

    private static void Play(string name)
    {
        string path = Path.Combine(Folder, $"{name}.txt");
        List<Step> steps = Step.ReadAll(path);
        int nodes = int.Parse(Find("@ nodes ").SingleOrDefault("1"), CultureInfo.InvariantCulture);
        using var cluster = new RealCluster(nodes, Find("@ set "));
        var player = new TranscriptPlayer(cluster);
        try
        {
            steps.ForEach(player.Play);
        }
        finally
        {
            if (ReplayOptions.Tools == "record") File.WriteAllLines(path, steps.SelectMany(static step => step.Lines));
            player.StopBackground();
        }
        Assert.True(player.Differences.Count == 0, string.Join("\n\n", player.Differences));

        IEnumerable<string> Find(string prefix) =>
            from step in steps where step.Lines[0].StartsWith(prefix, StringComparison.Ordinal) select step.Lines[0][prefix.Length..];
    }
}
