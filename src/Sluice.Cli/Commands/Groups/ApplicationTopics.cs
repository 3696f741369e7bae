using System.Security.Cryptography;
using System.Text;
using Sluice.Cli.Tools.Groups;
using Sluice.Inspection.Groups;

namespace Sluice.Cli.Commands.Groups;

/// <summary>The changelogs and repartition topics of a group that is an application of Sluice.Streams or Kafka Streams.</summary>
/// <param name="Own">They hold its state.</param>
/// <param name="Unclear">Their names also fit a group with a longer id, and nothing shows that this group has written them.</param>
/// <param name="Gap">Why such a group may have been overlooked, or null.</param>
internal sealed record ApplicationTopics(string[] Own, string[] Unclear, string? Gap)
{
    public static ApplicationTopics None { get; } = new([], [], Gap: null);

    public static async Task<ApplicationTopics> FindAsync(IAdminClient admin, string group)
    {
        string[] named = [.. (await admin.ListTopicsAsync()).Where(topic => StreamsTopics.HasInternalName(topic, group))];
        if (named is []) return None;
        IReadOnlyList<TopicPartitionOffset> offsets = await admin.ListGroupOffsetsAsync(group);
        GroupCensus census = await GroupCensus.ReadAsync(admin, CancellationToken.None);
        string? gap = census.Gap ?? await GroupLags.FindCoordinatorGapAsync(admin);
        string[] longerIds = [.. census.Groups.Select(static one => one.Id).Where(id => id.Length > group.Length)];
        ILookup<bool, string> byOwner = named.Where(topic => !IsInput(topic)).Order(StringComparer.Ordinal).ToLookup(IsOwn);
        return new([.. byOwner[true]], [.. byOwner[false]], gap);

        bool IsRead(string topic) => offsets.Any(offset => offset.Topic == topic);

        // An application restores its own changelogs without offsets.
        bool IsInput(string topic) => topic.EndsWith("-changelog", StringComparison.Ordinal) && IsRead(topic);

        bool IsOwn(string topic) => !longerIds.Any(id => StreamsTopics.HasInternalName(topic, id))
            || IsRead(topic) || offsets.Any(offset => HasMark(offset.Metadata ?? "", topic));
    }

    /// <summary>Sluice.Streams commits the length of each changelog, under the first four bytes of the SHA-256 of its name.</summary>
    private static bool HasMark(string metadata, string changelog)
    {
        byte[] marks = new byte[metadata.Length];
        return Convert.TryFromBase64String(metadata, marks, out int length)
            && marks.AsSpan(0, length).IndexOf(SHA256.HashData(Encoding.UTF8.GetBytes(changelog)).AsSpan(0, sizeof(int))) >= 0;
    }
}
