using System.Globalization;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Scenarios.Capacity;
using Sluice.Stepped.Pretended;

namespace Sluice.Scenarios.Scale;

/// <summary>The commands that show all groups, topics or brokers. GNU time measures them.</summary>
internal static class CommandCell
{
    private const int OffsetsPerGroup = 5;
    private const int LagPerOffset = 10;

    /// <summary>Ten times the output may cost ten times as much, and short runs are measured coarsely.</summary>
    private const double MostGrowth = 15;

    public static IEnumerable<Measurement> Measure(ScaleCluster cluster, int groups)
    {
        CreateGroups(cluster, groups);
        Usage list = Run(cluster, "group list");
        int withLag = list.Lines.Count(static line => line.EndsWith($"\t{OffsetsPerGroup * LagPerOffset}", StringComparison.Ordinal));
        yield return new("CPU s of group list", list.CpuSeconds) { Most = 1 };
        yield return new("MiB of group list", list.MemoryMiB) { Most = 150 };
        yield return new("groups without their lag", groups - withLag) { Most = 0 };

        (string Command, string Mark, int Rows)[] others =
        [
            ("topic list", $"\t{ScaleCluster.SmallTopic * PretendedAnswers.EndOffset}\t", cluster.Pretended.Topics.Count),
            ("cluster brokers", "zone-", cluster.Pretended.Image.Cluster.Brokers.Count),
            ("cluster health", "", 1),
            ("group describe group-0", PretendedTopics.NameOf(0), OffsetsPerGroup),
        ];
        int failed = list.HasFailed ? 1 : 0;
        foreach ((string command, string mark, int rows) in others)
        {
            Usage usage = Run(cluster, command);
            int shown = usage.Lines.Count(line => line.Contains(mark, StringComparison.Ordinal));
            if (shown < rows) Console.WriteLine($"        {command} shows {shown} of {rows} rows in full");
            if (shown < rows || usage.HasFailed) failed++;
            yield return new($"CPU s of {command}", usage.CpuSeconds) { MostGrowth = MostGrowth };
        }

        yield return new("failed or incomplete", failed) { Most = 0 };
    }

    /// <summary>Each group gets offsets in another topic, as far as there are enough. Groups that exist keep their topic.</summary>
    public static void CreateGroups(ScaleCluster cluster, int count)
    {
        foreach (NodeProcess broker in cluster.Brokers)
        {
            using var client = new RawClient(broker, connections: 16);
            foreach (int[] numbers in Enumerable.Range(0, count).Chunk(1_000))
            {
                var find = new FindCoordinatorRequest { CoordinatorKeys = [.. numbers.Select(NameOf)] };
                HashSet<string> own = [.. client.Ask<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, find).Coordinators
                    .Where(found => found.NodeId == broker.Id).Select(static found => found.Key)];
                if (own.Count == 0) continue;
                client.AskAll<OffsetCommitResponse>(
                    ApiKey.OffsetCommit, 8, numbers.Where(i => own.Contains(NameOf(i))).Select(i => CreateCommit(i, cluster.Options)));
            }
        }
    }

    private static string NameOf(int group) => $"group-{group}";

    private static OffsetCommitRequest CreateCommit(int group, ScaleOptions options)
    {
        var topic = new OffsetCommitRequestTopic { Name = PretendedTopics.NameOf((int)((long)group * options.Topics / options.Groups)) };
        for (int i = 0; i < OffsetsPerGroup; i++)
            topic.Partitions.Add(new() { PartitionIndex = i, CommittedOffset = PretendedAnswers.EndOffset - LagPerOffset });
        return new OffsetCommitRequest { GroupId = NameOf(group), GenerationIdOrMemberEpoch = -1, Topics = [topic] };
    }

    private static Usage Run(ScaleCluster cluster, string command)
    {
        ProgramResult result = SluiceProgram.RunAs(
            "time", null, ["-f", "%U %S %M", cluster.Options.Program, .. command.Split(' '), "-b", cluster.Brokers[0].Bootstrap]);
        string[] errors = result.Error.TrimEnd().Split('\n');
        string[] lines = result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (string line in errors[..^1].Concat(result.ExitCode == 0 ? [] : lines).Take(8)) Console.WriteLine($"        > {line}");
        double[] used = [.. errors[^1].Split(' ').Select(static number => double.Parse(number, CultureInfo.InvariantCulture))];

        // GNU time counts in hundredths of a second, and rounds down.
        return new Usage(used[0] + used[1] + 0.01, used[2] / 1024, result.ExitCode != 0, lines);
    }

    private sealed record Usage(double CpuSeconds, double MemoryMiB, bool HasFailed, string[] Lines);
}
