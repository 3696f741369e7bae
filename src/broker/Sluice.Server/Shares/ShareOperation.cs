using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Coordination.SharePartitions;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Network.Authorization;
using Sluice.Server.Network.Counters;
using Sluice.Server.Replicas;

namespace Sluice.Server.Shares;

/// <summary>
/// A ShareFetch or ShareAcknowledge request in progress, on the loop of its group. It applies the acknowledgements and waits until they are
/// stored. Only then does it acquire records, or waits for some. So it never waits with new locks or open files.
/// </summary>
internal sealed class ShareOperation(ShareLoop loop, RequestContext context, ShareRequest request, object connection)
    : LaneTimer, ILaneWork, IStateWaiter
{
    private const int MaxWaitLimitMs = 300_000;
    private const int MaxRefusalWaitMs = 1_000;
    private const int MaxResponseBytes = 1 << 30;
    private const sbyte RecordLimitMode = 1;

    /// <summary>A fetch that was woken in vain pauses a millisecond for so many partitions of its session.</summary>
    private const int PartitionsPerMs = 100;

    /// <summary>How long a fetch waits for states that are read again. Otherwise one that never waits would get no records.</summary>
    private const int RefreshWaitMs = 250;

    private readonly ShareResponse _response = new(context);
    private readonly Instant _deadline = context.ReceivedAt.PlusMs(Math.Clamp(request.Fetch?.MaxWaitMs ?? 0, 0, MaxWaitLimitMs));
    private ShareSession? _session; // Null if the request is not to get records.
    private Instant _nextWake;
    private int _unstored;
    private int _unrefreshed;
    private bool _hasLooked;
    private bool _isWaiting;
    private bool _isOver;

    /// <summary>Starts the request.</summary>
    public void Run(Lane lane) => Guard(static self => self.Start());

    public override void Fire(Lane lane)
    {
        _unrefreshed = 0;
        Continue();
    }

    /// <summary>Responds, unless there still is something to wait for.</summary>
    public void Continue() => Guard(static self => self.RespondOrWait());

    /// <summary>
    /// A partition may have something for the waiting fetch. Each look goes over all partitions, and all of them may wake the fetch at
    /// once. So after a look in vain, it leaves their lines for a moment.
    /// </summary>
    public void Wake()
    {
        if (loop.Lane.Now < _nextWake)
        {
            StopWaiting();
            loop.Lane.Arm(this, Instant.Min(_nextWake, _deadline));
            return;
        }
        _nextWake = loop.Lane.Now.PlusMs(1 + (_session!.Partitions.Count / PartitionsPerMs));
        Continue();
    }

    /// <summary>The write that has the acknowledgements for one partition has ended.</summary>
    public void OnStored(PartitionKey key, ErrorCode error)
    {
        _response.Include(key).OnAcknowledged(error);
        _unstored--;
        Continue();
    }

    /// <summary>The state of one partition was read again.</summary>
    public void OnRefreshed()
    {
        if (_unrefreshed == 0 || --_unrefreshed > 0) return;
        loop.Lane.Disarm(this);
        Continue();
    }

    /// <summary>Lets the request end without records, because its session ends or has a newer request.</summary>
    public void Interrupt()
    {
        LeaveSession();
        Continue();
    }

    /// <summary>A failure closes only the connection, and thereby releases the member's records.</summary>
    private void Guard(Action<ShareOperation> step)
    {
        if (_isOver) return;
        try
        {
            step(this);
        }
        catch (Exception fault)
        {
            End();
            _response.Discard();
            context.CloseFor(fault);
        }
    }

    private void Start()
    {
        _response.Error = loop.Enter(request, out ShareSession? session);
        if (_response.Error == ErrorCode.None)
        {
            session!.Connection = connection;
            _response.LockMs = session.Group.Settings.Rules.LockMs;
            Acknowledge(session);
            if (request.Epoch == ShareRequest.ClosingEpoch) loop.Close(session);
            else if (request.Fetch is { MaxRecords: > 0, MaxBytes: > 0 }) BeginFetch(session);
        }

        // Clients ask again for a session without a pause. The wait is short, because without a session nothing ends it early.
        if (_response.Error != ErrorCode.ShareSessionLimitReached) RespondOrWait();
        else loop.Lane.Arm(this, Instant.Min(_deadline, loop.Lane.Now.PlusMs(MaxRefusalWaitMs)));
    }

    private void BeginFetch(ShareSession session)
    {
        (_session, session.Operation) = (session, this);
        foreach (ShareSessionPartition partition in session.Partitions)
        {
            if (partition.Host?.TryRefresh(this) == true) _unrefreshed++;
        }
        if (_unrefreshed > 0) loop.Lane.Arm(this, loop.Lane.Now.PlusMs(RefreshWaitMs));
    }

    private void Acknowledge(ShareSession session)
    {
        BrokerView view = loop.Delivery.View;
        Access access = view.AccessOf(context);
        _unstored++; // A share partition may end a wait before all have begun.
        foreach ((PartitionKey key, List<Acknowledgement>? ranges) in request.Acknowledgements)
        {
            ShareResult result = _response.Include(key);
            ErrorCode error = ranges is null ? ErrorCode.InvalidRequest : session.Group.Resolve(view, access, key, out _);
            if (error != ErrorCode.None || ranges!.Count == 0) result.OnAcknowledged(error);
            else if (session.Group.Find(key) is not { } host)
                result.OnAcknowledged(session.Has(key) ? ErrorCode.InvalidRecordState : ErrorCode.UnknownTopicOrPartition);
            else if (host.Acknowledge(session.Member, ranges, result, this)) _unstored++;
        }
        _unstored--;
    }

    private void RespondOrWait()
    {
        if (_unstored > 0 || (_unrefreshed > 0 && _session is not null)) return;
        BrokerView view = loop.Delivery.View;
        if (_session is { } session && !IsThrottled(0))
        {
            if (!TryFetch(session, view, request.Fetch!))
            {
                Wait(session);
                return;
            }
            _response.LockMs = session.Group.Settings.Rules.LockMs;
            foreach (ShareSessionPartition partition in session.Partitions)
            {
                if (partition.Error == ErrorCode.None) session.CountActivity(context, partition.Key.TopicId, bytes: 0);
                if (partition.Host?.TakeMissed() is { Count: > 0 } missed) _response.Include(partition.Key).Missed = missed;
                if (partition.Error != ErrorCode.None || partition.SentError != ErrorCode.None)
                    partition.SentError = _response.Include(partition.Key).FetchError = partition.Error;
            }
        }
        End();
        context.Respond(_response.Write(view));
    }

    /// <summary>Returns false if the request is to wait. An error that the client knows already does not end the wait.</summary>
    private bool TryFetch(ShareSession session, BrokerView view, ShareFetchRequest fetch)
    {
        Access access = _hasLooked ? view.AccessOf(context).Quietly : view.AccessOf(context);
        _hasLooked = true;
        StopWaiting();
        int maxBytes = Math.Min(fetch.MaxBytes, Math.Min(view.Settings.Fetch.MaxBytes, MaxResponseBytes));
        maxBytes = context.Quota?.LimitFetch(maxBytes) ?? maxBytes;
        bool mustRespond = loop.Lane.Now >= _deadline || session.Partitions.Count == 0;
        long missingBytes = fetch.MinBytes > 1 ? Math.Min(fetch.MinBytes, maxBytes) : 0;
        foreach (ShareSessionPartition partition in session.Partitions)
        {
            partition.Resolve(view, access);
            mustRespond |= partition.Error != ErrorCode.None && partition.Error != partition.SentError;
            if (missingBytes > 0) missingBytes -= partition.Host?.MeasureAvailable() ?? 0;
        }
        if (missingBytes > 0 && !mustRespond) return false;
        return TryAcquire(session, fetch, maxBytes) || mustRespond;
    }

    private bool TryAcquire(ShareSession session, ShareFetchRequest fetch, int maxBytes)
    {
        (int records, int bytes, int turn) = (0, 0, session.Turn);
        bool isStrict = fetch.ShareAcquireMode == RecordLimitMode;
        for (int i = 0; i < session.Partitions.Count && records < fetch.MaxRecords && (bytes == 0 || bytes < maxBytes); i++)
        {
            int index = (turn + i) % session.Partitions.Count;
            ShareSessionPartition partition = session.Partitions[index];
            if (partition.Host is not { } host || !host.HasAvailable()) continue;
            var taken = new Acquisition(session.Member, fetch.MaxRecords - records, isStrict, loop.Lane.Now)
            {
                BundleSize = fetch.BatchSize,
            };
            partition.Error = host.Acquire(taken, maxBytes - bytes, wholeFirstBatch: bytes == 0, out var region);
            if (region is null) continue;
            ShareResult result = _response.Include(partition.Key);
            (result.Records, result.Acquired) = (region, taken.Ranges);
            if (bytes == 0) session.Turn = index + 1; // only the first is sure to get a large batch in
            records += taken.Count;
            bytes += region.Value.Length;
            session.CountActivity(context, partition.Key.TopicId, region.Value.Length);
        }
        context.Loop.Counters.Racks.Add(TrafficKind.Consume, loop.Delivery.View.DistanceOf(context), bytes);
        return IsThrottled(bytes) || bytes > 0;
    }

    /// <summary>Counts bytes against the quota. Acquired records are sent in any case, because their delivery has been counted.</summary>
    private bool IsThrottled(int bytes) => (context.ThrottleTimeMs = context.Quota?.AddDelivered(bytes) ?? 0) > 0;

    private void Wait(ShareSession session)
    {
        _isWaiting = true;
        loop.Counters.WaitingFetches++;
        foreach (ShareSessionPartition partition in session.Partitions) partition.Host?.Line.Join(partition.Place);
        if (!IsArmed) loop.Lane.Arm(this, _deadline);
    }

    private void StopWaiting()
    {
        if (!_isWaiting) return;
        _isWaiting = false;
        loop.Counters.WaitingFetches--;
        foreach (ShareSessionPartition partition in _session!.Partitions) partition.Place.List?.Remove(partition.Place);
    }

    private void LeaveSession()
    {
        StopWaiting();
        _session?.Operation = null;
        _session = null;
    }

    private void End()
    {
        _isOver = true;
        LeaveSession();
        loop.Lane.Disarm(this);
    }
}
