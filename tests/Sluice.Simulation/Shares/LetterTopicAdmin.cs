using System.Globalization;
using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>Gives a share group a dead-letter topic, which now and then takes no letters, or only small ones.</summary>
internal sealed class LetterTopicAdmin : ClusterClient
{
    private const string Topic = "dlq.queue";
    private const sbyte TopicResource = 2;

    private readonly SimulatedShareGroup _group;
    private readonly bool _hasCopies;
    private readonly int _partitions;
    private long _nextMs;

    /// <summary>The cluster must be healthy.</summary>
    public LetterTopicAdmin(ClusterWorld world, SimulatedShareGroup group, SteppedClient admin)
        : base(world, "letter-admin")
    {
        (_group, _hasCopies, _partitions) = (group, world.Random.NextInt(3) > 0, 1 + world.Random.NextInt(2));
        ErrorCode error = admin.AlterGroup(group.Id, (SteppedLetters.TopicSetting, Topic), (SteppedLetters.CopySetting, $"{_hasCopies}"));
        if (error != ErrorCode.None) throw new ViolationException("unexpected-answer", $"the settings of {group.Id} get {error}");
        admin.CreateTopic(Topic, _partitions, group.Plan.Replicas, (SteppedLetters.EnableSetting, "true"));
        world.Cluster.RunUntil(static () => false, 1_000); // All brokers hear of it before a record can fail.
    }

    /// <summary>Tells the models which letters there are. The cluster must be healthy.</summary>
    public void ReadLetters()
    {
        World.Cluster.RunUntil(static () => false, 2_000); // A new leader learns its high watermark.
        foreach (DeliveryModel model in _group.Models) model.ExpectLetters(_hasCopies);
        for (int index = 0; index < _partitions; index++)
        {
            int leader = World.NewestImage!.Topics.Find(Topic)!.Partitions[index].Leader;
            foreach ((var headers, byte[]? value) in World.Cluster.Members[leader - 1].Connect().ReadLetters(Topic, index))
            {
                int source = int.Parse(headers["__dlq.errors.partition"], CultureInfo.InvariantCulture);
                if (source % _partitions != index) throw new ViolationException("misplaced-letter", $"partition {source} in {index}");
                _group.Models[source].AddLetter(long.Parse(headers["__dlq.errors.offset"], CultureInfo.InvariantCulture), value);
            }
        }
    }

    /// <summary>At the end it keeps repairing the topic, because an earlier request may be carried out late.</summary>
    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs) return;
        _nextMs = World.Cluster.NowMs + 200 + World.Random.NextInt(2_000);
        int mishap = _group.IsEnding ? -1 : World.Random.NextInt(8);
        var request = new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = TopicResource, ResourceName = Topic }] };
        request.Resources[0].Configs =
        [
            new() { Name = SteppedLetters.EnableSetting, Value = mishap == 0 ? "false" : "true" },
            new() { Name = "max.message.bytes", Value = mishap == 1 ? "300" : "10000000" },
        ];
        Ask<IncrementalAlterConfigsResponse>(AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, request, static _ => { });
    }
}
