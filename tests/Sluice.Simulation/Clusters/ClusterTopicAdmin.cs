using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Creates a topic, writes to it and deletes it, again and again with the same name, also while brokers are away that still have the old
/// partition. If nobody knows whether a change took effect, it goes on with another name.
/// </summary>
internal sealed class ClusterTopicAdmin(ClusterWorld world, string name, int firstWriter) : ClusterClient(world, name)
{
    private const int Turns = 4;
    private const int TimeoutMs = 3000;
    private const short VersionWithIds = 13; // of Produce

    private readonly Dictionary<Uuid, PartitionModel> _models = []; // of all topics that were created
    private readonly List<string> _names = [$"{name}-0"];
    private Uuid? _id; // null if the topic does not exist
    private bool _isUnsure = true; // the topic may exist or not
    private int _written;

    private string Topic => _names[^1];

    /// <summary>The partitions of all topics of this client that are left, and what is known of them.</summary>
    public IEnumerable<ClusterPartition> FindPartitions(MetadataImage image) =>
        _names.Where(one => image.Topics.Find(one) is not null).Select(one => new ClusterPartition(
            one, 0, _models.GetValueOrDefault(image.Topics.Find(one)!.Id) ?? CreateModel(one)));

    /// <summary>True if a broker has files of a topic that was deleted.</summary>
    public bool HasRemains(MetadataImage image) => _names.Any(one =>
        image.Topics.Find(one) is null && World.Brokers.Any(broker => ClusterChecker.HasFiles(broker, $"{one}-0")));

    /// <summary>Checks the last change if its outcome is known. Call it only at the end.</summary>
    public void Check(MetadataImage image)
    {
        Uuid? found = image.Topics.Find(Topic)?.Id;
        if (!_isUnsure && found != _id)
            throw new ViolationException("metadata-register", $"topic {Topic} is {found}, but was acknowledged as {_id}");
    }

    protected override void Act()
    {
        if (World.Random.NextInt(Turns) > 0) return;
        if (_id is not { } id) Create();
        else if (World.Random.NextInt(6) == 0) Delete(id);
        else Write(id);
    }

    protected override void OnNoResponse()
    {
        if (!_isUnsure) return;
        _names.Add($"{Name}-{_names.Count}");
        _id = null;
    }

    private PartitionModel CreateModel(string topic) => new($"{topic}-0", hasRetention: false, World.Tally);

    private void Create()
    {
        _isUnsure = true;
        var topic = new CreateTopicsRequestTopic { Name = Topic, NumPartitions = 1, ReplicationFactor = 3 };
        if (World.IsTiered) topic.Configs.Add(new() { Name = ClusterTiering.Enable, Value = "true" });
        var request = new CreateTopicsRequest { Topics = [topic], TimeoutMs = TimeoutMs };
        Ask<CreateTopicsResponse>(AnyBroker(), ApiKey.CreateTopics, 7, request, response =>
        {
            CreateTopicsResponseTopic told = response.Topics[0];
            var error = (ErrorCode)told.ErrorCode;
            World.Trace.Add($"{Name} creates {Topic}: {error} {told.TopicId}");
            if (error == ErrorCode.InvalidReplicationFactor) return; // too few brokers are there
            if (!Check(error, ErrorCode.TopicAlreadyExists)) return;
            _id = told.TopicId;
            _models.Add(told.TopicId, CreateModel(Topic));
        });
    }

    private void Delete(Uuid id)
    {
        _isUnsure = true;
        var request = new DeleteTopicsRequest { Topics = [new DeleteTopicsRequestTopic { TopicId = id }], TimeoutMs = TimeoutMs };
        Ask<DeleteTopicsResponse>(AnyBroker(), ApiKey.DeleteTopics, 6, request, response =>
        {
            var error = (ErrorCode)response.Responses[0].ErrorCode;
            World.Trace.Add($"{Name} deletes {Topic} {id}: {error}");
            if (Check(error, ErrorCode.UnknownTopicId)) _id = null;
        });
    }

    /// <summary>Returns true if a change was carried out. A new controller may have got the request again after it was.</summary>
    private bool Check(ErrorCode error, ErrorCode again)
    {
        if (error == ErrorCode.None)
        {
            World.Tally.Count(Counter.TopicChanges);
            _isUnsure = false;
            return true;
        }
        if (error != again && error is not (ErrorCode.NotController or ErrorCode.RequestTimedOut))
            throw new ViolationException("unexpected-answer", $"{Name} gets {error} for {Topic}");
        OnNoResponse();
        return false;
    }

    /// <summary>Writes a record that no other topic has.</summary>
    private void Write(Uuid id)
    {
        PartitionModel model = _models[id];
        SteppedMember any = AnyBroker();
        int leader = any.Broker?.View.Image.Topics.Partition(id, 0)?.Leader ?? -1;
        long value = Values.Id(firstWriter + _models.Count, _written++);
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        builder.Append(World.Cluster.NowMs, key: null, Values.Make(value, fill: 0));
        ProduceRequest request = SteppedRequests.ProduceOf(Topic, 0, builder.Build());
        request.TopicData[0].TopicId = id;
        Ask<ProduceResponse>(leader > 0 ? World.Cluster.Members[leader - 1] : any, ApiKey.Produce, VersionWithIds, request, response =>
        {
            ProduceResponsePartitionResponse told = response.Responses[0].PartitionResponses[0];
            if (told.ErrorCode == 0) model.Acked(told.BaseOffset, value, timestampMs: -1);
        });
    }
}
