using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas;
using Sluice.Server.Replicas.Tiering;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>
/// What broker 1 makes of the marks in the store. Its cluster has a tiered topic, and has had the runs with the epochs 10 (broker 1), 20
/// (broker 2) and 30 (this process). The metadata ends at offset 40.
/// </summary>
public sealed class StoreNeedsTests : IDisposable
{
    private const long HoldMs = 1_000;

    private static readonly Uuid Topic = new(9, 9);
    private static readonly TopicNeed Need = new(RetentionMs: 500, RetentionBytes: -1);

    private readonly MemoryStore _store = new();
    private readonly ManualTimeProvider _time = new();
    private readonly PresenceMarks _marks;
    private BrokerView _view = SteppedNode.Running().Node!.View with { Image = MetadataImage.Empty };
    private StoreNeeds _needs;

    public StoreNeedsTests()
    {
        _marks = new PresenceMarks(_store, "brokers/");
        _needs = new StoreNeeds(_marks, HoldMs, _time);
        Change(
            40, Run(1, 10), Run(2, 20), Run(1, 30), new TopicRecord { Name = "t", TopicId = Topic }, Set("remote.storage.enable", "true"),
            Set("retention.ms", "500"));
    }

    private NeedsMark[] Marks => [.. _marks.List().Select(static entry => NeedsMark.Parse(entry.Name)).OfType<NeedsMark>()];

    private NeedsMark Own => Marks.Single(static mark => mark is { BrokerEpoch: 30, SeenId.IsZero: false });

    /// <summary>An id is the epoch at which this cluster has it, and 7 belongs to no run here.</summary>
    [Theory]
    [InlineData(30, 30, 0, "Companion")]
    [InlineData(20, 20, 0, "Past")]
    [InlineData(20, 20, 7, "Past")]
    [InlineData(20, 20, 30, "OtherCluster")]
    [InlineData(30, 7, 0, "OtherCluster")]
    [InlineData(30, 0, 0, "Past")]
    [InlineData(9, 7, 0, "Past")]
    [InlineData(10, 7, 0, "OtherCluster")]
    public void The_run_that_a_mark_has_seen_shows_whose_mark_it_is(long seenEpoch, long seenId, long disputed, string origin)
    {
        var mark = new NeedsMark(2, 20, 35, 1, SeenBroker: 1, seenEpoch, IdOf(seenId));

        Assert.Equal(origin, $"{NeedsRules.FindOrigin(mark, Content(Topic, IdOf(disputed)), _view.Image.BrokerRuns, ownEpoch: 30)}");
    }

    [Fact]
    public void A_topic_is_protected_and_the_needs_of_others_are_known_only_after_a_look()
    {
        Leave(brokerId: 2, epoch: 20, seen: 30);
        Assert.Equal((true, false), (_needs.Update(_view), _needs.Update(_view)));
        Assert.Equal((false, true, true), (_needs.Protects(Topic), _needs.Protects(IdOf(1)), _needs.WantsLooks));
        Assert.Equal([TopicNeed.Everything], _needs.Find(Topic));

        Look();

        Assert.Equal((true, new NeedsMark(1, 30, 40, 1, 1, 30, IdOf(30))), (_needs.Protects(Topic), Own));
        Assert.Equal(Need, ReadOwn().Topics[Topic]);
        Assert.Empty(_needs.Find(Topic));
    }

    [Theory]
    [InlineData("nothing", false, 1)]
    [InlineData("other setting", false, 1)]
    [InlineData("retention", true, 2)]
    [InlineData("new run", true, 2)]
    [InlineData("lost mark", false, 2)]
    public void The_own_mark_is_replaced_only_if_it_is_outdated_or_gone(string change, bool isUrgent, long attempt)
    {
        Leave(brokerId: 2, epoch: 20, seen: 30);
        Look();
        OtherNeeds[]? before = _needs.Others;

        if (change == "other setting") Change(41, Set("segment.ms", "600"));
        if (change == "retention") Change(41, Set("retention.ms", "600"));
        if (change == "new run") Change(41, Run(3, 41));
        if (change == "lost mark") _marks.Delete($"{Own}");

        Assert.Equal((isUrgent, attempt), (Look(), Own.Attempt));
        Assert.Same(before, _needs.Others);
    }

    [Fact]
    public void A_cluster_without_tiered_topics_takes_its_mark_away()
    {
        Leave(brokerId: 2, epoch: 20, seen: 30);
        Look();

        Change(41, Set("remote.storage.enable", "false"));

        Assert.Equal((true, false, 2), (Look(), _needs.WantsLooks, Assert.Single(Marks).BrokerId));
    }

    [Theory]
    [InlineData(2, 20, 39, true)]
    [InlineData(2, 19, 39, false)]
    [InlineData(3, 20, 39, false)]
    [InlineData(1, 31, 40, true)]
    [InlineData(3, 20, 40, true)]
    public void The_mark_of_a_companion_goes_when_its_author_has_stopped_and_newer_metadata_replaces_it(
        int brokerId, long epoch, long offset, bool stays)
    {
        NeedsMark mark = Leave(brokerId, epoch, seen: 30, offset);

        Look();

        Assert.Equal(stays, Marks.Contains(mark));
    }

    [Fact]
    public void The_own_mark_is_renewed_before_it_replaces_one_that_is_as_new()
    {
        Leave(brokerId: 2, epoch: 20, seen: 30, offset: 40);
        Look();

        Change(41, new FenceBrokerRecord { Id = 2, Epoch = 20 });
        Look();

        Assert.Equal(41, Assert.Single(Marks).MetadataOffset);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("restart")]
    [InlineData("jump of the clock")]
    public void A_mark_from_before_this_process_holds_its_records_for_exactly_the_hold(string between)
    {
        NeedsMark mark = Leave(brokerId: 1, epoch: 10, seen: 10);
        long untilMs = Clock.NowMs(_time) + HoldMs;
        Look();
        _time.AdvanceMs(HoldMs - 1);

        if (between == "restart") _needs = new StoreNeeds(_marks, HoldMs, _time);
        if (between == "jump of the clock") _time.JumpWall(HoldMs);
        Look();

        Assert.Equal([Need with { ForkOffset = 20 }], _needs.Find(Topic));
        Assert.Equal((mark, untilMs, 0), (_needs.Others![0].Mark, _needs.Others[0].UntilMs, _needs.Find(IdOf(1)).Length));
        Assert.Single(_marks.List(), static entry => NeedsMark.ParseSince(entry.Name) is not null);
        _time.AdvanceMs(1);
        Look();
        Assert.Equal((0, $"{Own}"), (_needs.Find(Topic).Length, Assert.Single(_marks.List()).Name));
    }

    [Fact]
    public void Topics_that_an_earlier_release_has_tiered_get_a_mark_from_the_past()
    {
        Look();

        Assert.Equal(new NeedsMark(1, 30, 40, 1, SeenBroker: 1, SeenEpoch: 29, Uuid.Zero), Assert.Single(_needs.Others!).Mark);
        Assert.Equal([Need with { ForkOffset = 30 }], _needs.Find(Topic));
    }

    [Theory]
    [InlineData(40, "same topic", true, true)]
    [InlineData(41, "same topic", true, false)]
    [InlineData(40, "unreadable", true, true)]
    [InlineData(40, "other topic", false, false)]
    public void Another_cluster_that_may_have_the_same_topics_needs_everything_until_this_one_is_named_as_the_owner(
        long seenEpoch, string content, bool counts, bool isDisputed)
    {
        var mark = new NeedsMark(1, 30, 35, 7, SeenBroker: 1, seenEpoch, IdOf(7));
        _marks.Write($"{mark}", content == "unreadable" ? [1] : Content(content == "same topic" ? Topic : IdOf(1)).Write());
        Look();
        _time.AdvanceMs(HoldMs);
        Look();
        Assert.Equal(counts ? [TopicNeed.Everything] : [], _needs.Find(Topic));
        Assert.True(Marks.Contains(mark));
        _marks.Delete($"{mark}");
        Assert.Equal(isDisputed ? [IdOf(7)] : [], ReadOwn().Disputed);
        _marks.Write($"{mark}", Content(Topic).Write());

        Change(40, new ConfigRecord { ResourceType = 4, ResourceName = "", Name = StoreNeeds.OwnerSetting, Value = $"{IdOf(30)}" });

        Assert.Equal((true, 0, !counts), (Look(), _needs.Find(Topic).Length, Marks.Contains(mark)));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 3)]
    public void The_start_of_a_hold_is_stored_only_if_there_is_a_hold_and_no_mark_is_deleted_twice(long holdMs, int objects)
    {
        _needs = new StoreNeeds(_marks, holdMs, _time);
        Leave(brokerId: 1, epoch: 10, seen: 10);
        Look();
        Assert.Equal(objects, _marks.List().Count);

        _store.Faults = static (method, _) => method == nameof(MemoryStore.Delete) ? StoreFault.Refused : StoreFault.None;
        Look();
    }

    [Fact]
    public void The_own_mark_disputes_only_the_last_hundred_runs_of_other_clusters()
    {
        Uuid[] runs = [.. Enumerable.Range(100, 101).Select(static i => IdOf(i))];
        foreach (Uuid run in runs)
        {
            var mark = new NeedsMark(2, 20, 35, 1, SeenBroker: 1, SeenEpoch: 35, run);
            _marks.Write($"{mark}", Content(Topic).Write());
            Look();
            _marks.Delete($"{mark}");
        }

        Assert.Equal(runs[1..], ReadOwn().Disputed);
    }

    public void Dispose() => _store.Dispose();

    private static Uuid IdOf(long epoch) => new(0, (ulong)epoch);

    private static RegisterBrokerRecord Run(int brokerId, long epoch) =>
        new() { BrokerId = brokerId, BrokerEpoch = epoch, IncarnationId = IdOf(epoch), Fenced = false };

    private static ConfigRecord Set(string name, string value) =>
        new() { ResourceType = 2, ResourceName = "t", Name = name, Value = value };

    private static NeedsContent Content(Uuid topic, params Uuid[] disputed) =>
        new(new Dictionary<Uuid, TopicNeed> { [topic] = Need }, disputed);

    private NeedsContent ReadOwn() => NeedsContent.Read(_store.Objects[$"brokers/{Own}"])!;

    private NeedsMark Leave(int brokerId, long epoch, long seen, long offset = 35)
    {
        var mark = new NeedsMark(brokerId, epoch, offset, Attempt: 1, SeenBroker: 1, seen, IdOf(seen));
        _marks.Write($"{mark}", Content(Topic).Write());
        return mark;
    }

    private void Change(long offset, params IMessage[] records)
    {
        var delta = new MetadataDelta(_view.Image);
        foreach (IMessage record in records) delta.Replay(record);
        MetadataImage image = delta.Build(new Provenance(offset, 1, 0));
        _view = _view with { Image = image, TopicSettings = new TopicLogSettings(_view.TopicSettings.Layers.With(image.Configs)) };
    }

    /// <summary>Returns true if the look was urgent.</summary>
    private bool Look()
    {
        bool isUrgent = _needs.Update(_view);
        _needs.Look(_marks.List(), _view, _needs.Wanted);
        _needs.Tidy();
        return isUrgent;
    }
}
