namespace Sluice.Scenarios.Rig;

/// <summary>Compares the bytes of all replicas, because clients read only from leaders. Segments may begin anywhere.</summary>
internal static class ReplicaFiles
{
    /// <summary>Returns what is wrong. Each broker must have each partition of the topic, and nobody may write to it.</summary>
    public static IEnumerable<string> Compare(ProcessCluster cluster, string topic)
    {
        ILookup<string?, string> logs = cluster.Brokers
            .SelectMany(node => Directory.GetDirectories(node.Folder, $"{topic}-*", SearchOption.AllDirectories))
            .Where(folder => Path.GetFileName(folder)[(topic.Length + 1)..].All(char.IsAsciiDigit))
            .ToLookup(Path.GetFileName);
        if (logs.Count == 0) yield return $"No broker has files of {topic}.";
        foreach (IGrouping<string?, string> log in logs)
        {
            byte[] first = Read(log.First());
            int equal = log.Count(folder => Read(folder).SequenceEqual(first));
            if (equal != cluster.Brokers.Count) yield return $"The replicas of {log.Key} differ.";
        }
    }

    private static byte[] Read(string folder) => [.. Directory.GetFiles(folder, "*.log").Order().SelectMany(File.ReadAllBytes)];
}
