using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Network.Authorization;
using Sluice.Server.Runtime;

namespace Sluice.Server.Admin.Topics;

/// <summary>Responds to a Metadata request for all topics of a large cluster, on the pool and from a shared listing.</summary>
/// <param name="context">The request.</param>
/// <param name="image">The response is at least as new as this.</param>
/// <param name="access">Which topics the client may see.</param>
/// <param name="pool">Gives the turns.</param>
/// <param name="listings">The encoded topics.</param>
/// <param name="describeCluster">Creates the response without its topics.</param>
internal sealed class AllTopicsResponse(
    RequestContext context, MetadataImage image, Access access, BlockingPool pool, TopicListings listings,
    Func<ClusterImage, MetadataResponse> describeCluster) : IPoolWork
{
    private readonly MetadataFormat _format = new(context.Listener.Name, context.ApiVersion);

    public bool IncludesOperations { get; init; }

    public void Run(BlockingPool.Worker worker) => context.CloseIfFails(TakeTurn, worker.Lane);

    private void TakeTurn(Lane lane)
    {
        if (!listings.MakeRoom())
        {
            context.Close(CloseReason.OutOfMemory, "Other clients have not received their lists of all topics yet.");
            return;
        }

        using TopicListing? all = listings.TakeTurn(_format, image, lane);
        if (all is null)
        {
            pool.RunFromMemory(this);
            return;
        }

        using TopicListing visible = access.IsChecked || IncludesOperations ? all.Adapt(AdaptToClient) : all.Share();
        CountErrors(visible);
        Respond(describeCluster(visible.Cluster), visible);
    }

    private EncodedTopic? AdaptToClient(EncodedTopic topic)
    {
        if (!access.Quietly.AllowsTopic(topic.Name)) return null;
        return IncludesOperations ? topic.WithOperations(access.OperationsOn(AclResourceType.Topic, topic.Name), _format) : topic;
    }

    private void CountErrors(TopicListing listing)
    {
        context.CountError(ErrorCode.None);
        foreach (EncodedTopic topic in listing.Topics)
        {
            ErrorTally errors = topic.Errors;
            for (int i = 0; i < errors.FirstCount; i++) context.CountError((ErrorCode)errors.First);
            for (int i = 0; i < errors.Others.Count; i++) context.CountError((ErrorCode)errors.Others[i]);
        }
    }

    /// <summary>Writes what <see cref="MetadataResponse.Write"/> would. A test compares both in all versions.</summary>
    private void Respond(MetadataResponse response, TopicListing listing)
    {
        short version = _format.Version;
        bool isFlexible = _format.IsFlexible;
        ResponseFrame frame = context.BeginResponse();
        WireWriter writer = frame.Writer;
        if (version >= 3) writer.WriteInt32(context.ThrottleTimeMs);
        writer.WriteArrayLength(response.Brokers.Count, isFlexible);
        foreach (MetadataResponseBroker broker in response.Brokers) broker.Write(writer, version);
        if (version >= 2) writer.WriteNullableString(response.ClusterId, isFlexible);
        if (version >= 1) writer.WriteInt32(response.ControllerId);
        writer.WriteArrayLength(listing.Topics.Length, isFlexible);
        if (listing.Length > 0) frame.AddRegion(new FileRegion(listing.Share(), 0, listing.Length, CachedBytes: listing.Length));
        if (version is >= 8 and <= 10) writer.WriteInt32(response.ClusterAuthorizedOperations);
        if (version >= 13) writer.WriteInt16(response.ErrorCode);
        if (isFlexible) writer.WriteUnsignedVarint(0);
        context.Respond(frame);
    }
}
