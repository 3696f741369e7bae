using Sluice.Connections;
using Sluice.Consuming;
using Sluice.Consuming.Groups;
using Sluice.Protocol.Messages;

namespace Sluice.Sharing;

/// <summary>The loop that talks to one broker. Each round renews locks, acknowledges, and fetches, as far as that is due.</summary>
internal sealed class ShareBroker
{
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan UsualLockDuration = TimeSpan.FromSeconds(30);

    private readonly int _id;
    private readonly ShareContext _context;
    private readonly ShareFetcher _fetcher;
    private readonly List<Acquisition> _unread = [];
    private Dictionary<SharedPartition, (int Count, TimeSpan Until)> _refusals = [];
    private volatile SharedPartition[] _partitions = [];
    private ShareSession? _session;
    private TimeSpan _notBefore; // for fetches
    private TimeSpan _lastRecords;
    private int _failures;

    public ShareBroker(int id, ShareContext context, ShareFetcher fetcher)
    {
        (_id, _context, _fetcher) = (id, context, fetcher);
        News = new WakeUp(context.Runtime.Time);
        Outbox = new ShareOutbox(context.Runtime, News.Set);
    }

    public WakeUp News { get; }

    public ShareOutbox Outbox { get; }

    public IReadOnlyList<SharedPartition> Partitions => _partitions;

    private TimeSpan LockDuration => _context.Inbox.LockDuration ?? UsualLockDuration;

    public void Assign(SharedPartition[] partitions)
    {
        _partitions = partitions;
        News.Set();
    }

    /// <summary>Runs until the consumer closes. Then it sends the last acknowledgements, and ends the session. It never fails.</summary>
    public async Task RunAsync(CancellationToken closing)
    {
        while (!closing.IsCancellationRequested)
        {
            News.Clear();
            TimeSpan now = _context.Now;
            _unread.RemoveAll(one => !one.HasUnread(now));
            HashSet<SharedPartition> ready = now < _notBefore ? [] : [.. _partitions.Where(one => RefusedUntil(one) <= now)];
            bool isConnected = _session is { IsOpen: true };
            if ((ready.Count == 0 || !isConnected) && _fetcher.Turns?.Leave(_id) == true) _fetcher.Wake();
            ShareFetchPlan? plan = isConnected && ready.Count > 0 ? Plan(ready, now) : null;
            TimeSpan due = _unread.Where(_ => !_context.Inbox.IsAbandoned).Select(static one => one.RenewalDue).Append(Outbox.Due).Min();
            if (plan is not null || due <= now) await RunRoundAsync(plan, isLast: false).Stay();
            else if (!isConnected && ready.Count > 0 && _context.Inbox.Wanted > 0) await ConnectAsync(closing).Stay();
            else await News.WaitAsync(FindPause(due, now), closing).StayQuietly();
        }
        await RunRoundAsync(null, isLast: true).Stay();
    }

    private TimeSpan RefusedUntil(SharedPartition partition) => _refusals.GetValueOrDefault(partition).Until;

    /// <summary>Timers round down to milliseconds. Nothing wakes the loop if another broker keeps its turn for too long.</summary>
    private TimeSpan FindPause(TimeSpan due, TimeSpan now) =>
        _partitions.Select(RefusedUntil).Concat([due, _notBefore, now + TimeSpan.FromSeconds(1)]).Where(one => one > now).Min()
        - now + TimeSpan.FromMilliseconds(1);

    private ShareFetchPlan? Plan(HashSet<SharedPartition> partitions, TimeSpan now)
    {
        if (_context.Inbox.Wanted == 0) return null;
        TimeSpan? wait = _fetcher.Turns is { } turns ? turns.TryBegin(_id, now) : _context.Settings.FetchMaxWait;
        int wanted = _context.Inbox.Wanted; // the broker that had the turn before may just have brought records
        return wait is null || wanted == 0 ? null : new ShareFetchPlan(partitions, wanted, _fetcher.BytesPerBroker, wait.Value);
    }

    private async Task ConnectAsync(CancellationToken closing)
    {
        try
        {
            _session = new ShareSession(_context, _fetcher, await _fetcher.ConnectAsync(_id, _partitions, closing).Stay());
        }
#pragma warning disable CA1031 // The application gets what it must know.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            if (!closing.IsCancellationRequested) OnFailure(failure);
        }
    }

    private async Task RunRoundAsync(ShareFetchPlan? plan, bool isLast)
    {
        List<Acknowledgement> all = Outbox.Take(isLast, out bool isAwaited);
        foreach (Acquisition one in _unread)
        {
            if (!isLast && one.RenewalDue <= _context.Now && !_context.Inbox.IsAbandoned) one.RenewUnread(all);
        }
        all.Sort(static (one, other) => one.FirstOffset.CompareTo(other.FirstOffset));
        FailImpossible(all);
        // Renewals have a request of their own, because a group can forbid them, and an error counts for the whole partition.
        List<Acknowledgement> renewals = all.FindAll(static one => one is { Error: null, Type: AcknowledgeType.Renew });
        List<Acknowledgement> acks = all.FindAll(static one => one is { Error: null, Type: not AcknowledgeType.Renew });
        if (renewals.Count > 0) await TryAsync(RenewAsync(renewals), renewals).Stay();
        bool ridesOnFetch = plan is not null && !isAwaited && acks.Count > 0 && acks.All(one => plan.Partitions.Contains(one.Partition));
        if (ridesOnFetch) await TryAsync(FetchAsync(plan!, acks), acks).Stay();
        else if (acks.Count > 0 || (isLast && _session is { IsOpen: true, HasBegun: true }))
            await TryAsync(_session!.AcknowledgeAsync(acks, isLast), acks).Stay();
        await _context.Results.ReportAsync(all, _context.Runtime.Thread.Spares).Stay();
        Outbox.OnDone();
        if (plan is not null && !ridesOnFetch && _session!.IsOpen) await TryAsync(FetchAsync(plan, []), []).Stay();
    }

    private static void FailImpossible(List<Acknowledgement> sorted)
    {
        Dictionary<SharedPartition, long> lastOffsets = [];
        foreach (Acknowledgement one in sorted.Where(static one => one.Error is null))
        {
            if (!one.Origin.Session.IsOpen) one.Fail(ErrorCode.ShareSessionNotFound, "The connection to the broker was lost.");
            else if (one.Type == AcknowledgeType.Renew && !one.Origin.Session.CanRenew) one.Fail(ErrorCode.UnsupportedVersion, null);
            else if (one.FirstOffset <= lastOffsets.GetValueOrDefault(one.Partition, -1))
                one.Fail(ErrorCode.InvalidRecordState, "The consumer has got them twice.");
            else lastOffsets[one.Partition] = one.LastOffset;
        }
    }

    private async Task TryAsync(Task request, List<Acknowledgement> acks)
    {
        try
        {
            await request.Stay();
            _failures = 0;
        }
#pragma warning disable CA1031 // The application gets what it must know.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            ErrorCode code = (failure as KafkaException)?.Error.Code ?? ErrorCode.UnknownServerError;
            foreach (Acknowledgement one in acks) one.Fail(code, ShareErrors.CauseOf(failure));
            _session!.End();
            OnFailure(failure);
        }
    }

    private void OnFailure(Exception failure)
    {
        _notBefore = _context.Now + _context.Settings.Retry.After(++_failures);
        _fetcher.FindLeaders();
        if (failure is not KafkaException { IsRetriable: true }) _context.Inbox.Fail(failure);
        else if (_failures > 1 && int.IsPow2(_failures)) _context.Log.ShareFetchFailed(_id, _failures, failure.Message);
    }

    private async Task RenewAsync(List<Acknowledgement> renewals)
    {
        TimeSpan sentAt = _context.Now;
        await _session!.AcknowledgeAsync(renewals, isLast: false).Stay();
        foreach (Acknowledgement one in renewals.Where(static one => one.Error is null))
            one.Origin.OnRenewed(one, sentAt, _context.Now, LockDuration);
    }

    private async Task FetchAsync(ShareFetchPlan plan, List<Acknowledgement> acks)
    {
        TimeSpan sentAt = _context.Now;
        // Acknowledgements can't pass a fetch that waits. So it waits only about as long as the application has been working.
        TimeSpan working = Durations.Min(Durations.Max(sentAt - _lastRecords, ShortestWait), LockDuration / 8);
        if (_session!.Unacknowledged > 0 && working < plan.Wait) plan = plan with { Wait = working };
        ShareFetchResponse response = await _session.FetchAsync(plan, acks).Stay();
        TimeSpan now = _context.Now;
        _notBefore = now + Durations.Min(TimeSpan.FromMilliseconds(response.ThrottleTimeMs), _context.Settings.RequestTimeout);
        List<Acquisition> arrived = Read(plan, response, out int bytes);
        // A broker may answer a fetch that must not wait before it has loaded the state of the group.
        if (plan.Wait > TimeSpan.Zero || arrived.Count > 0) NoteFetched(plan);
        // A response can be held up after its records were locked.
        foreach (Acquisition one in arrived) one.OnLocked(Durations.Min(sentAt + plan.Wait, now), now, LockDuration);
        if (arrived.Count > 0) _lastRecords = now;
        _unread.AddRange(arrived);
        _context.Metrics.OnFetched(sentAt, bytes, response.ThrottleTimeMs);
        _context.Inbox.OnFetched(arrived);
        if (_fetcher.Turns is not { } turns) return;
        turns.OnFetched(_id, arrived.Count > 0);
        _fetcher.Wake();
    }

    private void NoteFetched(ShareFetchPlan plan)
    {
        foreach (SharedPartition partition in plan.Partitions)
        {
            if (!_refusals.ContainsKey(partition)) _fetcher.OnFetched(partition);
        }
    }

    private List<Acquisition> Read(ShareFetchPlan plan, ShareFetchResponse response, out int bytes)
    {
        bytes = 0;
        List<Acquisition> arrived = [];
        Dictionary<(Uuid, int), SharedPartition> asked = plan.Partitions.ToDictionary(static one => (one.TopicId, one.Index));
        Dictionary<SharedPartition, (int Count, TimeSpan Until)> before = _refusals;
        _refusals = before.Where(one => !plan.Partitions.Contains(one.Key) && _partitions.Contains(one.Key)).ToDictionary();
        foreach (ShareFetchResponseTopic topic in response.Responses)
        {
            foreach (ShareFetchResponsePartition result in topic.Partitions)
            {
                if (!asked.Remove((topic.TopicId, result.PartitionIndex), out SharedPartition partition)) continue;
                bytes += result.Records.Length;
                if (result.MissedOffsets > 0)
                    _context.MissedJobs.OnToldByBroker(partition.Name, result.MissedOffsets, result.LogStartOffset);
                if (result.ErrorCode != 0) OnRefused(partition, (ErrorCode)result.ErrorCode, before.GetValueOrDefault(partition).Count + 1);
                else if (result.AcquiredRecords.Count > 0) arrived.Add(Acquire(partition, result));
            }
        }
        return arrived;
    }

    private Acquisition Acquire(SharedPartition partition, ShareFetchResponsePartition result)
    {
        var records = new AcquiredRecords(partition.Name, result, _context.Settings.ChecksCrcs);
        var acquisition = new Acquisition(partition, records, _session!, Outbox);
        _session!.Unacknowledged += records.Count;
        _context.Metrics.OnRead(partition.Name.Topic, records.Count, result.Records.Length);
        if (records.Others.Count > 0) Outbox.Add(acquisition);
        if (records.Damage is { } damage) _context.Inbox.Fail(damage);
        return acquisition;
    }

    private void OnRefused(SharedPartition partition, ErrorCode code, int count)
    {
        _refusals[partition] = (count, _context.Now + _context.Settings.Retry.After(count));
        _fetcher.FindLeaders();
        // Brokers pass on all kinds of errors while the state of a group is loaded or changed.
        if (code is ErrorCode.TopicAuthorizationFailed or ErrorCode.CorruptMessage)
            _context.Inbox.Fail(ConsumeErrors.Refused(partition.Name, code));
        else if (count > 1 && int.IsPow2(count)) _context.Log.FetchingAgain(partition.Name, count, code.KafkaName());
    }
}
