using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>Several replicas of the topic "u" on broker 1, and their metadata. No node runs, so the test chooses their roles.</summary>
internal sealed class HostedFixture : IDisposable
{
    public static readonly Uuid TopicId = new(9, 9);

    private readonly List<Partition> _partitions = [];
    private readonly List<PartitionLog> _logs = [];

    public HostedFixture() => Apply(new TopicRecord { Name = "u", TopicId = TopicId });

    /// <summary>Has the lanes, the clock, and the log directory.</summary>
    public PartitionFixture Shared { get; } = new();

    public MetadataImage Image { get; private set; } = MetadataImage.Empty;

    public HostedTopics Topics => HostedTopics.Empty.With([], [new HostedTopic("u", TopicId, [.. _partitions])]);

    public bool HasTimers => Shared.Scheduler.NextDue != Instant.Never;

    /// <summary>Adds the next partition. Its log is empty, whatever high watermark the checkpoint has.</summary>
    public Partition Add(PartitionRecord state, long highWatermark = 0, bool hasLog = true)
    {
        (state.TopicId, state.PartitionId) = (TopicId, _partitions.Count);
        Apply(state);
        var name = new TopicPartition("u", _partitions.Count);
        var opening = new LogOpenState(TopicId, CleanShutdown: true, 0, 0, highWatermark);
        if (hasLog) _logs.Add(PartitionLog.Open(Shared.Log.Directory, name, Shared.Log.Settings, opening, LogFixture.Now));
        _partitions.Add(new Partition(name, TopicId, hasLog ? _logs[^1] : null, Shared.Partition.Services));
        return _partitions[^1];
    }

    public MetadataDelta Apply(IMessage record)
    {
        var delta = new MetadataDelta(Image);
        delta.Replay(record);
        Image = delta.Build(Provenance.None);
        return delta;
    }

    public void PublishTo(PublishedView view) => view.Publish(Image, delta: null, view.Current.TopicSettings, Topics);

    /// <summary>Runs something on a lane, and then all that is due without any time passing.</summary>
    public void Run(Action<Lane> work)
    {
        Shared.Loop.Post(work);
        RunFor(0);
    }

    public void RunFor(long milliseconds) => Assert.True(Shared.Scheduler.RunFor(milliseconds));

    public void Dispose()
    {
        foreach (PartitionLog log in _logs) log.Dispose();
        Shared.Dispose();
    }
}
