using System.Text;
using Sluice.Cli.Commands.Completion;
using Sluice.Cli.Support.Terminals;
using Sluice.CliTests.Replay;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What transcripts cannot show: questions, colours, watching and completion.</summary>
public sealed class TerminalTests(TerminalTests.OneNode node) : IClassFixture<TerminalTests.OneNode>
{
    [Theory]
    [InlineData("asked-y", "y\n", 1)]
    [InlineData("asked-nothing", "", 1)]
    [InlineData("asked-name", "asked-name\n", 0)]
    public void A_topic_is_deleted_only_after_its_name_was_typed(string topic, string answer, int code)
    {
        Create(topic);

        ProgramResult result = RunOnTerminal($"topic delete {topic}", answer);

        Assert.Equal(code, result.ExitCode);
        Assert.Contains($"To go on, type {topic}: ", result.Error, StringComparison.Ordinal);
        Assert.True(Until.Holds(() => RunOnTerminal($"topic offsets {topic}").ExitCode == (code == 0 ? ExitCode.NotFound : ExitCode.Ok)));
    }

    [Fact]
    public void A_terminal_gets_a_table_with_colours_but_no_control_characters_of_names()
    {
        Create("painted");
        Assert.Equal(0, RunOnTerminal("group reset bell\a -t painted --to start", "y\n").ExitCode);

        string table = RunOnTerminal("group lag bell\a").Out;

        Assert.StartsWith("\e[1mGROUP\e[0m", table, StringComparison.Ordinal);
        Assert.Contains(@"bell\x07  painted", table, StringComparison.Ordinal);
    }

    [Fact]
    public void Watching_ends_with_Ctrl_C() =>
        Assert.Equal(130, new RunningCommand(["cluster", "health", "--watch"], variables: node.Variables).Stop().ExitCode);

    [Theory]
    [InlineData("sluice topic describe compl", "completed")]
    [InlineData("sluice group reset g --topic=compl", "--topic=completed")]
    [InlineData("/opt/bin/kafka-topics.sh --describe --topic compl", "completed")]
    [InlineData("sluice topic describe -b 127.0.0.1:1 compl", "")]
    [Trait("Category", "Slow")]
    public async Task Shells_get_the_names_of_the_cluster(string line, string expected)
    {
        Create("completed");

        Assert.Equal(expected, await CompleteAsync(line, expected is "" ? TimeSpan.FromMilliseconds(50) : ReplayOptions.Patience));
    }

    [Theory]
    [InlineData("sluice gr", "group")]
    [InlineData("/opt/bin/kafka-transactions.sh --bootstrap-s", "--bootstrap-server")]
    [InlineData("sluice kafka-sto", "kafka-storage")]
    [InlineData("sluice topic tr", "trim")]
    [InlineData("sluice topic delete a --dry", "--dry-run")]
    [InlineData("sluice topic list -o js", "json jsonl")]
    [InlineData("sluice topic create a -c retention.m", "retention.ms=")]
    [InlineData("sluice config get --broker 1 log.retention.h", "log.retention.hours")]
    public async Task Shells_get_commands_flags_and_settings(string line, string expected) =>
        Assert.Equal(expected, await CompleteAsync(line, ReplayOptions.Patience));

    [Fact]
    public void The_script_for_a_shell_names_sluice_and_the_tools() =>
        Assert.Matches(" sluice .*kafka-topics kafka-topics.sh", RunningCommand.Run("completion bash").Out);

    private async Task<string> CompleteAsync(string line, TimeSpan limit)
    {
        var terminal = new Terminal(TextWriter.Null, TextWriter.Null) { GetVariable = node.Variables.GetValueOrDefault };
        return string.Join(' ', await new Completer(terminal, limit).CompleteAsync(line));
    }

    private void Create(string topic)
    {
        Assert.Equal(0, RunOnTerminal($"topic create {topic} --if-not-exists").ExitCode);
        Assert.True(Until.Holds(() => RunOnTerminal($"topic offsets {topic}").ExitCode == 0));
    }

    private ProgramResult RunOnTerminal(string line, string typed = "") =>
        new RunningCommand(line.Split(' '), Encoding.UTF8.GetBytes(typed), node.Variables, isInteractive: true).Wait();

    /// <summary>The cluster of all these tests.</summary>
    public sealed class OneNode : IDisposable
    {
        public OneNode() => Context = Cluster.CreateContext();

        public (string Name, string Value) Context { get; }

        public Dictionary<string, string> Variables => new() { [Context.Name] = Context.Value };

        internal RealCluster Cluster { get; } = new();

        public void Dispose() => Cluster.Dispose();
    }
}
