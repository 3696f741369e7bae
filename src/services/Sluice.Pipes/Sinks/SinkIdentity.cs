using System.Security.Cryptography;
using System.Text;

namespace Sluice.Pipes.Sinks;

/// <summary>
/// Tells a process of a sink from one with the same name and topic that writes to another place. The group would share the partitions
/// between the two, so each place would get only some records. The members of the group see each other's place in their client ids.
/// </summary>
/// <param name="Pipe">The pipe's name.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Place">Names where the positions are stored: a database, or the URL of a table in a lake.</param>
internal sealed record SinkIdentity(string Pipe, string Topic, string Place)
{
    public string ClientId => Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Place)), 0, 4);

    private string Prefix => $"{PipeNames.GroupOf(Pipe)}:{Topic}:";

    /// <exception cref="CommandFailedException">A member of the group writes the topic to another place.</exception>
    public async Task CheckAsync(IAdminClient admin, CancellationToken cancellation)
    {
        AdminResult<string, GroupDescription> group = (await admin.DescribeGroupsAsync([PipeNames.GroupOf(Pipe)], cancellation))[0];
        if (group.Error?.Code == ErrorCode.GroupIdNotFound) return;
        if (group.EnsureSuccess().Members.FirstOrDefault(IsRival) is not { } rival) return;
        throw new CommandFailedException(
            $"A process of the pipe \"{Pipe}\" on {rival.Host.TrimStart('/')} writes \"{Topic}\" to another place, so each place "
            + "would get only some partitions.\nChoose another name for this pipe, or stop that process. After a kill, wait a moment.");
    }

    private bool IsRival(GroupMember member) => member.ClientId.StartsWith(Prefix, StringComparison.Ordinal) && member.ClientId != ClientId;
}
