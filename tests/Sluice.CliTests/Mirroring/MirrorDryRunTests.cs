using Sluice.Cli.Support;
using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class MirrorDryRunTests : MirrorPair
{
    [Fact]
    public async Task A_dry_run_shows_what_is_left_to_do_and_writes_nothing()
    {
        await WriteAsync(Old, "abc");

        Assert.StartsWith("orders\tcreate\t1\t1\t3\t", Preview(), StringComparison.Ordinal);
        Assert.Empty(await Admin(New).ListTopicsAsync(cancellationToken: Token));

        Mirror(Old, New);
        await WriteAsync(Old, "de");
        await Admin(Old).AlterConfigAsync(ConfigTarget.Topic(Topic), [ConfigChange.Set("retention.ms", "-1")], cancellationToken: Token);

        Assert.True(Until.Holds(() => Preview() == "orders\tcopy\t1\t1\t2\tretention.ms=-1"));
        Assert.Equal("a0 b1 c2", await ReadAsync(New));
    }

    [Fact]
    public async Task A_dry_run_names_the_topics_that_the_mirror_would_refuse()
    {
        await Admin(New).CreateTopicAsync(Topic, 1, 1, cancellationToken: Token);
        await WriteAsync(New, "x");

        Assert.StartsWith("orders\trefuse\t", Preview(ExitCode.PartlyDone), StringComparison.Ordinal);
    }

    private string Preview(int exitCode = ExitCode.Ok) => Mirror(Old, New, "--dry-run", exitCode).Out.Split('\n')[1];
}
