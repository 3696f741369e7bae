using Sluice.Metadata.Acls;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;

namespace Sluice.Metadata.Keeping;

/// <summary>
/// Lists, restores and purges kept topics. The requests are DeleteTopics without a topic and with tagged fields, so a controller that
/// doesn't know them does nothing. The result is the only topic of the response. Owned by the controller's lane.
/// </summary>
internal sealed class KeptTopicDecisions(Controller.Controller controller)
{
    public KeptReplicaReports Reports { get; } = new();

    private ControllerView View => controller.View;

    private KeptTopicsImage Kept => controller.Image.KeptTopics;

    public static bool Concerns(DeleteTopicsRequest request) => request.Topics.Count == 0
        && (request.ListsKept || !request.PurgeId.IsZero || !request.RestoreId.IsZero || request.KeptMarkers is not null);

    public static DeleteTopicsResponse Respond(ApiError error) =>
        new() { Responses = [new() { Name = null, ErrorCode = (short)error.Code, ErrorMessage = error.Text }] };

    public ControllerResult<DeleteTopicsResponse> Decide(DeleteTopicsRequest request, KeptTopicRights rights, Func<int, bool>? quota)
    {
        if (request.KeptMarkers is { } markers)
            return rights.OnCluster(AclOperation.ClusterAction) ? KeepMarkers(markers) : Refuse(new(ErrorCode.ClusterAuthorizationFailed));
        if (request.ListsKept) return new([], List(rights));
        if (FindRestored(request, rights) is { } done) return new([], RespondRestored(done));
        bool isPurge = request.RestoreId.IsZero;
        if (Kept.Find(isPurge ? request.PurgeId : request.RestoreId) is not { } topic || !rights.MayDescribe(topic.Name))
            return Refuse(new(ErrorCode.UnknownTopicId, "No deleted topic with this id is kept. It was restored or purged, or expired."));
        string name = request.RestoreName ?? topic.Name;
        if ((isPurge ? rights.CheckPurge(topic) : rights.CheckRestore(topic, name)) is { IsFailure: true } denied) return Refuse(denied);
        return isPurge ? new([Purge([topic.Id])], Respond(ApiError.None)) : Restore(topic, name, request.AcceptsLoss, quota);
    }

    /// <summary>Stores how transactions have ended. Only a producer's first one after the deletion can have records in the logs.</summary>
    public ControllerResult<DeleteTopicsResponse> KeepMarkers(List<DeleteTopicsRequestKeptMarker> markers)
    {
        // The coordinator's metadata is old. It must look again, because the transaction may have records in the restored topic.
        if (markers.Exists(WasRestoredSince)) return Refuse(new(ErrorCode.TopicAlreadyExists));
        List<NoOpRecordKeptMarker> added = [];
        foreach (DeleteTopicsRequestKeptMarker marker in markers)
        {
            if (Kept.Find(marker.TopicId)?.Markers.ContainsKey(marker.ProducerId) == false)
                added.Add(new() { TopicId = marker.TopicId, ProducerId = marker.ProducerId, CommittedEpoch = marker.CommittedEpoch });
        }
        return new(added.Count == 0 ? [] : [MetadataRecord.V0(new NoOpRecord { KeptMarkers = added })], Respond(ApiError.None));
    }

    public IReadOnlyList<MetadataRecord> PurgeExpired(long nowMs) =>
        KeepingRules.FindExpired(Kept, nowMs) is { Count: > 0 } expired ? [Purge(expired)] : [];

    private static MetadataRecord Purge(List<Uuid> ids) => MetadataRecord.V0(new NoOpRecord { PurgedTopics = ids });

    private static ControllerResult<DeleteTopicsResponse> Refuse(ApiError error) => new([], Respond(error));

    private static DeleteTopicsResponse RespondRestored(Restoration restoration)
    {
        DeleteTopicsResponse response = Respond(ApiError.None);
        response.RestoredEnds = [.. restoration.Partitions.Select(static partition => partition.EndOffset)];
        return response;
    }

    /// <summary>A loss comes first, because no wait helps then.</summary>
    private static ApiError FindObstacle(PartitionRestore[] partitions, bool acceptsLoss)
    {
        ApiError[] all = [.. partitions.Select(partition => partition.FindObstacle(acceptsLoss)).Where(static error => error.IsFailure)];
        ApiError[] losses = Array.FindAll(all, static error => error.Code == PartitionRestore.Incomplete);
        return losses.Length > 1
            ? new(PartitionRestore.Incomplete, $"{losses.Length} of {partitions.Length} partitions are incomplete. {losses[0].Message}")
            : losses.Concat(all).FirstOrDefault();
    }

    private bool WasRestoredSince(DeleteTopicsRequestKeptMarker marker) =>
        View.Image.Topics.Find(marker.TopicId) is not null || Kept.Find(marker.TopicId)?.Epoch > marker.DeletionEpoch;

    /// <summary>A client repeats its request if the response was lost.</summary>
    private Restoration? FindRestored(DeleteTopicsRequest request, KeptTopicRights rights) =>
        View.Image.Topics.Find(request.RestoreId) is { } topic && topic.Name == request.RestoreName && rights.MayDescribe(topic.Name)
            ? topic.Restoration
            : null;

    private PartitionRestore[] Survey(KeptTopic topic) =>
        [.. Enumerable.Range(0, topic.Partitions.Length).Select(index => new PartitionRestore(View, Reports, topic, index))];

    private DeleteTopicsResponse List(KeptTopicRights rights)
    {
        DeleteTopicsResponse response = Respond(ApiError.None);
        response.NotKeptReason = KeepingRules.FindReasonNotToKeep(View);
        response.RetentionMs = response.NotKeptReason is null ? View.Layers.Long(KeepingRules.RetentionSetting) : 0;
        response.KeptTopics = [];
        foreach (KeptTopic topic in Kept.ById.Values.Where(topic => rights.MayDescribe(topic.Name)))
        {
            PartitionRestore[] partitions = Survey(topic);
            response.KeptTopics.Add(new()
            {
                TopicId = topic.Id,
                Name = topic.Name,
                DeletedAtMs = topic.DeletedAtMs,
                KeptUntilMs = topic.KeptUntilMs,
                DeletedBy = topic.DeletedBy,
                Partitions = partitions.Length,
                Bytes = partitions.Sum(static partition => partition.Bytes),
                Obstacle = FindObstacle(partitions, acceptsLoss: false).Text,
                SoleBrokers = [.. partitions.Select(static partition => partition.FindSoleBroker()).OfType<int>().Distinct().Order()],
            });
        }
        return response;
    }

    private ControllerResult<DeleteTopicsResponse> Restore(KeptTopic topic, string name, bool acceptsLoss, Func<int, bool>? quota)
    {
        if (TopicNames.IsInternal(name)) return Refuse(new(ErrorCode.InvalidTopicException, $"{name} is the name of an internal topic."));
        if (TopicNames.CheckNew(name, View.Image.Topics) is { IsFailure: true } taken) return Refuse(taken);

        // Tiered storage may have been turned off since.
        if (ConfigChangeValidation.Check(SettingScope.Topic, topic.Configs, View.Layers) is { IsFailure: true } invalid)
            return Refuse(invalid);
        PartitionRestore[] partitions = Survey(topic);
        if (FindObstacle(partitions, acceptsLoss) is { IsFailure: true } obstacle) return Refuse(obstacle);
        if (quota?.Invoke(partitions.Length) == false) return Refuse(new(ErrorCode.ThrottlingQuotaExceeded));

        var restoration = new Restoration(topic.FirstName, [.. partitions.Select(static partition => partition.Describe())]);
        List<MetadataRecord> records = [MetadataRecord.V0(Restoration.Write(name, topic.Id, restoration))];
        foreach ((string setting, string value) in topic.Configs)
            records.Add(ConfigRecords.Change(ConfigResource.Topic(name), setting, value));
        foreach ((int index, PartitionRestore partition) in partitions.Index())
            records.Add(PartitionRecords.Write(topic.Id, index, partition.CreateState(), View.Image.Features));
        return new(records, RespondRestored(restoration));
    }
}
