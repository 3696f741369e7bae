using System.Runtime.InteropServices;
using Sluice.Coordination.ShareStates;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Replicas;
using Sluice.Server.Requests;

namespace Sluice.Server.Shares;

/// <summary>Collects and writes the response to a ShareFetch or ShareAcknowledge request. Records are sent as regions of files.</summary>
internal sealed class ShareResponse(RequestContext context)
{
    private readonly Dictionary<PartitionKey, ShareResult> _results = [];
    private readonly bool _isFetch = context.ApiKey == ApiKey.ShareFetch;

    /// <summary>The error of the whole request.</summary>
    public ErrorCode Error { get; set; }

    public int LockMs { get; set; }

    /// <summary>Adds a partition, unless the response has it already.</summary>
    public ShareResult Include(PartitionKey key) => CollectionsMarshal.GetValueRefOrAddDefault(_results, key, out _) ??= new(key);

    /// <summary>Returns the frame, which takes over the leases of the files.</summary>
    public ResponseFrame Write(BrokerView view)
    {
        ResponseFrame frame = context.BeginResponse();
        try
        {
            WriteBody(frame, view);
            return frame;
        }
        catch
        {
            frame.Dispose();
            throw;
        }
    }

    /// <summary>Releases the files, because no response is sent.</summary>
    public void Discard()
    {
        foreach (ShareResult result in _results.Values) result.Records?.File.Dispose();
        _results.Clear();
    }

    private static void WriteRecords(ResponseFrame frame, ShareResult result)
    {
        WireWriter writer = frame.Writer;
        writer.WriteUnsignedVarint((uint)(result.Records?.Length ?? 0) + 1);
        if (result.Records is { } records) frame.AddRegion(records);
        result.Records = null;
        writer.WriteArrayLength(result.Acquired.Count, flexible: true);
        foreach (StateBatch range in result.Acquired)
        {
            writer.WriteInt64(range.FirstOffset);
            writer.WriteInt64(range.LastOffset);
            writer.WriteInt16(range.DeliveryCount);
            writer.WriteUnsignedVarint(0);
        }
    }

    private static void WriteLeader(WireWriter writer, ShareResult result, BrokerView view, ref LeaderHints hints)
    {
        bool hasMoved = result.FetchError == ErrorCode.NotLeaderOrFollower || result.AcknowledgeError == ErrorCode.NotLeaderOrFollower;
        PartitionImage? state = hasMoved && view.FindTopicName(result.Key.TopicId) is { } name ? hints.Find(name, result.Key.Index) : null;
        writer.WriteInt32(hasMoved ? state?.Leader ?? -1 : 0);
        writer.WriteInt32(hasMoved ? state?.LeaderEpoch ?? -1 : 0);
        writer.WriteUnsignedVarint(0);
    }

    private void WriteBody(ResponseFrame frame, BrokerView view)
    {
        WireWriter writer = frame.Writer;
        var hints = new LeaderHints(view.Image, context.Listener.Name);
        writer.WriteInt32(context.ThrottleTimeMs);
        WriteError(writer, Error, null);
        if (_isFetch || context.ApiVersion >= 2) writer.WriteInt32(LockMs);
        ILookup<Uuid, ShareResult> topics = _results.Values.ToLookup(static result => result.Key.TopicId);
        writer.WriteArrayLength(topics.Count, flexible: true);
        foreach (IGrouping<Uuid, ShareResult> topic in topics)
        {
            writer.WriteUuid(topic.Key);
            writer.WriteArrayLength(topic.Count(), flexible: true);
            foreach (ShareResult result in topic)
            {
                writer.WriteInt32(result.Key.Index);
                if (_isFetch) WriteError(writer, result.FetchError, null);
                WriteError(writer, result.AcknowledgeError, result.AcknowledgeMessage);
                WriteLeader(writer, result, view, ref hints);
                if (_isFetch) WriteRecords(frame, result);
                result.Missed.WriteTags(writer);
            }
            writer.WriteUnsignedVarint(0);
        }
        hints.WriteEndpointArray(writer);
        writer.WriteUnsignedVarint(0);
    }

    private void WriteError(WireWriter writer, ErrorCode error, string? message)
    {
        context.CountError(error);
        writer.WriteInt16((short)error);
        writer.WriteNullableString(message, flexible: true);
    }
}
