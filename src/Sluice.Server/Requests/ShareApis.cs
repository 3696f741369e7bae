using Sluice.Server.Hosting;
using Sluice.Server.Requests.Handlers;

namespace Sluice.Server.Requests;

/// <summary>Lists the APIs of share groups.</summary>
internal static class ShareApis
{
    public static RequestHandler[] All(NodeParts parts) =>
    [
        new ShareGroupHeartbeatHandler(parts.Groups),
        new ShareGroupDescribeHandler(parts.Groups),
        new DescribeShareGroupOffsetsHandler(parts.Groups, parts.ShareStates),
        new AlterShareGroupOffsetsHandler(parts.Groups),
        new DeleteShareGroupOffsetsHandler(parts.Groups),
        new ShareFetchHandler(parts.Sharing),
        new ShareAcknowledgeHandler(parts.Sharing),
        .. parts.ShareStates.Handlers,
    ];
}
