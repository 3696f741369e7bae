using System.Text.RegularExpressions;

namespace Sluice.Cli.Tools.Groups;

/// <summary>Tells the input of a Kafka Streams application from the topics that it has made for itself, which tools may delete.</summary>
internal static partial class StreamsTopics
{
    public static HashSet<string> FindInputs(GroupDescription group) => [.. PartsOf(group).SelectMany(static part => part.SourceTopics)];

    /// <summary>Returns true if Kafka Streams could have given this name to a topic of the application.</summary>
    public static bool HasInternalName(string topic, string application) =>
        topic.StartsWith($"{application}-", StringComparison.Ordinal) && InternalEnding().IsMatch(topic);

    /// <summary>
    /// An input topic can serve as a changelog, and any member can write any name into the topology. Neither must lead to a deletion.
    /// </summary>
    public static string[] FindDeletable(GroupDescription group, Output output)
    {
        ILookup<bool, string> topics = PartsOf(group).SelectMany(static part => part.RepartitionSourceTopics.Concat(part.ChangelogTopics))
            .Except(FindInputs(group)).ToLookup(topic => HasInternalName(topic, group.Id));
        foreach (string topic in topics[false])
        {
            GroupActions.WriteError(
                output,
                $"The internal topic '{topic}' is not inferred as internal and thus will not be deleted with the group '{group.Id}'.");
        }
        return [.. topics[true]];
    }

    private static IReadOnlyList<StreamsSubtopology> PartsOf(GroupDescription group) => group.Topology?.Subtopologies ?? [];

    [GeneratedRegex(
        @"-(changelog|repartition|(subscription-(registration|response)|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+)-topic)\z")]
    private static partial Regex InternalEnding();
}
