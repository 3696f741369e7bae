using System.Text.RegularExpressions;
using Sluice.Cli;
using Sluice.Cli.Terminals;
using Sluice.CliTests.Replay;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What is left when <c>produce</c>, <c>consume</c> and <c>bench</c> are cut short, and what they show on a terminal.</summary>
public sealed class InterruptionTests(InterruptionTests.Broker broker) : IClassFixture<InterruptionTests.Broker>
{
    private const int Interrupted = 130;

    [Fact]
    public void Produce_delivers_as_many_records_as_it_says_after_Ctrl_C()
    {
        Run("topic create endless");
        RunningCommand producing = Start("produce endless --template {n} --rate 2000");
        Run("tail endless -n 5");

        ProgramResult result = producing.Stop();

        string count = Regex.Match(result.Error, @"Stopped\. Delivered ([\d,]+) records").Groups[1].Value;
        Assert.Equal((Interrupted, count.Replace(",", "") + "\n"), (result.ExitCode, Run("consume endless --from -1")));
    }

    [Fact]
    public void A_group_keeps_the_records_that_a_closed_pipe_has_not_taken()
    {
        Run("topic create piped");
        Run("produce piped -n 5");
        var terminal = new Terminal(TextWriter.Null, TextWriter.Null) { RawOut = new ClosingPipe("1\n2\n3".Length) };

        Assert.Equal(0, CommandLine.Run(["consume", "piped", "-g", "head", "-b", broker.Cluster.Broker], terminal));

        Assert.Equal("3\n4\n5\n", Run("consume piped -g head"));
    }

    [Fact]
    public void Tail_commits_while_it_waits_and_leaves_its_group_after_Ctrl_C()
    {
        Run("topic create followed");
        RunningCommand tail = Start("tail followed -g watchers");
        Run("produce followed a b");
        Until.Holds(() => FindCommitted("watchers") == 2);

        ProgramResult result = tail.Stop();

        Assert.Equal((Interrupted, "a\nb\n"), (result.ExitCode, result.Out));
        Run("produce followed c");
        Assert.Equal("c\n", Run("consume followed -g watchers"));
    }

    [Fact]
    public void Bench_deletes_its_topic_after_Ctrl_C()
    {
        RunningCommand bench = Start("bench --duration 1h --rate 100");
        Until.Holds(() => Start("topic list").Wait().Out.Contains("sluice-bench-", StringComparison.Ordinal));

        Assert.Equal(Interrupted, bench.Stop().ExitCode);

        Until.Holds(() => !Start("topic list").Wait().Out.Contains("sluice-bench-", StringComparison.Ordinal));
    }

    [Fact]
    public void A_terminal_gets_no_bytes_that_it_would_obey()
    {
        Run("topic create binary");
        Run("""produce binary --json '{"valueBase64":"G1sySv/Cm8O8DQ==","headers":[{"key":"\u0007","value":"\u009b"}]}'""");

        Assert.Equal(@"<null> \x1b[2J\xff\xc2\x9bü\x0d \x07:\xc2\x9b" + "\n", Run("consume binary -f '%k %v %h'", isInteractive: true));
        Assert.DoesNotContain(Run("consume binary --json", isInteractive: true).TrimEnd('\n'), char.IsControl);
    }

    private RunningCommand Start(string line, bool isInteractive = false) =>
        new(Escapes.Split($"{line} -b {broker.Cluster.Broker}"), isInteractive: isInteractive);

    private string Run(string line, bool isInteractive = false)
    {
        ProgramResult result = Start(line, isInteractive).Wait();
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Out;
    }

    private long FindCommitted(string group) => Task.Run(async () =>
    {
        await using var client = new KafkaClient(broker.Cluster.Broker);
        return (await client.Admin.ListGroupOffsetsAsync(group)).Sum(static one => one.Offset.Value);
    }).GetAwaiter().GetResult();

    /// <summary>One node for all tests.</summary>
    public sealed class Broker : IDisposable
    {
        internal RealCluster Cluster { get; } = new(1, "offsets.topic.num.partitions=1");

        public void Dispose() => Cluster.Dispose();
    }

    /// <summary>A pipe whose reader ends after some bytes.</summary>
    private sealed class ClosingPipe(int limit) : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (Length + buffer.Length > limit) throw new OutputClosedException { AcceptedBytes = limit - (int)Length };
            base.Write(buffer);
        }
    }
}
