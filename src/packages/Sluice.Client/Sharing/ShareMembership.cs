using Sluice.Connections;
using Sluice.Consuming.Groups;
using Sluice.Metadata;
using Sluice.Protocol.Messages;

namespace Sluice.Sharing;

/// <summary>
/// Keeps a consumer in its share group. An assignment applies at once. The locks belong to the leaders of the partitions, so the consumer
/// goes on reading while it has no coordinator.
/// </summary>
internal sealed class ShareMembership : IAsyncDisposable
{
    private const int LeavingEpoch = -1;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan StartPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    private readonly ShareContext _context;
    private readonly ShareFetcher _fetcher;
    private readonly GroupCoordinator _coordinator;
    private readonly GroupTopics _topics;
    private readonly WakeUp _news;
    private volatile GroupSubscription? _subscription;
    private GroupSubscription? _known;
    private List<ShareGroupHeartbeatResponseTopicPartitions> _assignment = [];
    private volatile int _epoch;
    private volatile bool _isResting;
    private bool _mayBeKnown;
    private TimeSpan? _warnAt; // null after the warning
    private int _beats; // since the subscription has changed, or the consumer has joined

    public ShareMembership(ShareContext context, ClusterMetadata metadata, BrokerConnections shared, ShareFetcher fetcher)
    {
        (_context, _fetcher) = (context, fetcher);
        _coordinator = new GroupCoordinator(context.Runtime, metadata, shared, context.GroupId);
        _topics = new GroupTopics(context.Runtime, context.Settings, metadata, shared, _coordinator.Retries);
        _news = new WakeUp(context.Runtime.Time);
    }

    public bool HasJoined => _epoch > 0;

    public bool IsSubscribed => _subscription is not null;

    public void Subscribe(string[] topics)
    {
        _subscription = new GroupSubscription([.. topics.Distinct()], null);
        _news.Set();
    }

    /// <summary>The application waits for records.</summary>
    public void OnWaiting()
    {
        if (_isResting) _news.Set();
    }

    /// <summary>Runs until the consumer closes. It never fails.</summary>
    public async Task RunAsync(CancellationToken closing)
    {
        int failures = 0;
        while (!closing.IsCancellationRequested)
        {
            _news.Clear();
            TimeSpan pause = _context.Settings.HeartbeatInterval;
            try
            {
                _isResting = _context.Inbox.IsAbandoned;
                if (_isResting && HasJoined) _context.Log.StoppedAsking(_context.GroupId, _context.Settings.MaxPollInterval.TotalSeconds);
                // The consumer may be the only one with a partition, so it must not stay if nobody takes its records.
                if (_isResting) await LeaveAsync(closing).Stay();
                else pause = await BeatAsync(_subscription!, closing).Stay();
                failures = 0;
            }
#pragma warning disable CA1031 // The application gets it.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                if (!closing.IsCancellationRequested) _context.Inbox.Fail(failure);
                pause = _context.Settings.Retry.After(++failures);
            }
            await _news.WaitAsync(pause, closing).StayQuietly();
        }
    }

    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (!_mayBeKnown) return;
        (_mayBeKnown, _epoch, _assignment) = (false, 0, []);
        _fetcher.Assign([]);
        try
        {
            await _coordinator.RequestAsync(CreateRequest(LeavingEpoch, null), _context.Settings.RetryBackoffMax, cancellationToken).Stay();
            _context.Log.Left(_context.GroupId);
        }
        catch (KafkaException failure)
        {
            _context.Log.LeavingFailed(_context.GroupId, failure.Message);
        }
    }

    public ValueTask DisposeAsync() => _coordinator.DisposeAsync();

    /// <summary>Returns the time until the next heartbeat. Each names the topics, so that no assignment is lost with a response.</summary>
    private async Task<TimeSpan> BeatAsync(GroupSubscription subscription, CancellationToken closing)
    {
        if (!ReferenceEquals(subscription, _known))
        {
            await _topics.FindAsync(subscription, closing).Stay();
            bool maySubscribe = _context.Start is not { } start
                || await start.TryArrangeAsync([.. subscription.Topics], _context.MissedJobs, closing).Stay();
            if (maySubscribe) (_known, _beats) = (subscription, 0);
            else if (_known is null) return StartPause;
            else subscription = _known;
        }
        _mayBeKnown = true;
        ShareGroupHeartbeatResponse response = await _coordinator
            .RequestAsync(CreateRequest(_epoch, [.. subscription.Topics]), Timeout.InfiniteTimeSpan, closing).Stay();
        var error = (ErrorCode)response.ErrorCode;
        if (error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId || (error == ErrorCode.GroupIdNotFound && HasJoined))
        {
            _context.Log.Removed(_context.GroupId, _context.MemberId, error.KafkaName());
            _epoch = 0;
            return _context.Settings.RetryBackoff;
        }
        if (error != ErrorCode.None) throw ShareErrors.Refused(_context.GroupId, error, response.ErrorMessage);
        if (!HasJoined)
        {
            _context.Log.Joined(_context.GroupId, _context.MemberId, response.MemberEpoch);
            (_beats, _warnAt) = (0, _context.Now + LongWait);
        }
        _epoch = response.MemberEpoch;
        _assignment = response.Assignment?.TopicPartitions ?? _assignment;
        WarnIfUnassigned();
        IReadOnlyDictionary<Uuid, string> names = await _topics
            .FindNamesAsync([.. _assignment.Select(static one => one.TopicId)], wantsInternal: true, closing).Stay();
        _fetcher.Assign(
        [
            .. _assignment.Where(topic => names.TryGetValue(topic.TopicId, out string? name) && subscription.Topics.Contains(name))
                .SelectMany(topic => topic.Partitions.Select(index => new SharedPartition(topic.TopicId, new(names[topic.TopicId], index))))
                .OrderBy(static one => one.Name),
        ]);
        TimeSpan interval = Durations.Max(TimeSpan.FromMilliseconds(response.HeartbeatIntervalMs), FirstPause);
        // A topic that is new to the group is assigned a moment later, when its state has been written.
        return subscription.Topics.Except(names.Values).Any() ? new Backoff(FirstPause, interval).After(++_beats) : interval;
    }

    /// <summary>Brokers that can't store the state of a group respond without an error, and assign nothing.</summary>
    private void WarnIfUnassigned()
    {
        if (_assignment.Count > 0) _warnAt = _context.Now + LongWait;
        if (_warnAt is not { } due || _context.Now < due) return;
        _warnAt = null;
        _context.Log.HasNoPartitions(_context.GroupId, LongWait.TotalSeconds);
    }

    private GroupRequest<ShareGroupHeartbeatResponse> CreateRequest(int epoch, List<string>? topics) => new(
        ApiKey.ShareGroupHeartbeat,
        _ => new ShareGroupHeartbeatRequest
        {
            GroupId = _context.GroupId,
            MemberId = _context.MemberId,
            MemberEpoch = epoch,
            RackId = _context.Settings.ClientRack.Length > 0 ? _context.Settings.ClientRack : null,
            SubscribedTopicNames = topics,
        },
        static response => (ErrorCode)response.ErrorCode);
}
