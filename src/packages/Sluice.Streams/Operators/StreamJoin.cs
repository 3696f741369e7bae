using System.Buffers;
using Sluice.Serialization;
using Sluice.Streams.Events;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Operators;

/// <summary>Joins two streams. Each side keeps its records for a while, and each record looks for partners among the other's.</summary>
internal sealed class StreamJoin<TKey, TLeft, TRight>
{
    private readonly TaskContext _task;
    private readonly JoinRule _rule;
    private readonly Outlet<TKey, Joined<TLeft, TRight>> _outlet;
    private readonly ISerde<TKey> _keys;
    private readonly Side<TLeft> _left;
    private readonly Side<TRight> _right;
    private readonly Mark _streamTime;
    private readonly UnmatchedRecords? _unmatched;
    private readonly ArrayBufferWriter<byte> _value = new();

    public StreamJoin(
        TaskContext task, JoinRule rule, Flow<TKey, TLeft> left, Flow<TKey, TRight> right, Outlet<TKey, Joined<TLeft, TRight>> outlet)
    {
        (_task, _rule, _outlet, _keys) = (task, rule, outlet, left.Keys);
        _left = new(IsLeft: true, task.State.Get(rule.LeftStore, _keys, left.Values), left.Values, new(task, rule.Name, left));
        _right = new(IsLeft: false, task.State.Get(rule.RightStore, _keys, right.Values), right.Values, new(task, rule.Name, right));
        _streamTime = task.Marks.Get(rule.LeftStore);
        task.Marks.RequireLayout($"join {rule.Name}", $"the kind {rule.Kind}");
        if (rule.Kind != JoinKind.Inner)
        {
            task.EventTimeWork.Add(_unmatched = new UnmatchedRecords(task, rule, outlet.ReachesHandler, SendAlone));
            task.Time.Hold(_unmatched.FindFirstTime);
            task.Time.Follow(watermark => _unmatched.Advance(watermark.Ms));
        }

        Func<Maybe<TLeft>, Maybe<TRight>, Maybe<Joined<TLeft, TRight>>> fromLeft = JoinSteps.Pair;
        Func<Maybe<TRight>, Maybe<TLeft>, Maybe<Joined<TLeft, TRight>>> fromRight = (own, partner) => JoinSteps.Pair(partner, own);
        task.OutletOf(left.Step).Read((in item) => Receive(item, _left, _right, fromLeft));
        task.OutletOf(right.Step).Read((in item) => Receive(item, _right, _left, fromRight));
    }

    private static (long Time, long Fingerprint) IdentityOf(Cell partner) => (partner.Time, JoinTags.FingerprintOf(partner.Tag));

    private static bool HasCopies(List<Cell> partners) => partners.Count > 1 && partners.DistinctBy(IdentityOf).Count() < partners.Count;

    private void Receive<TOwn, TOther>(
        in Item<TKey, TOwn> item, Side<TOwn> own, Side<TOther> other, Func<Maybe<TOwn>, Maybe<TOther>, Maybe<Joined<TLeft, TRight>>> pair)
    {
        long streamTime = _streamTime.Raise(_task.ClockLimit.Apply(item.Time));
        bool needsPartner = _rule.NeedsPartner(own.IsLeft);
        if (item.Key.Exists) Keep(item, own);
        if (!_task.Admit(_rule.Name, item.Time, item.Key.Exists || !needsPartner, item.Value.Exists)) return;
        if (!item.Key.Exists)
        {
            _outlet.Send(item.With(pair(item.Value, default)));
            return;
        }

        // A late record still gets the partners that are left, but it may have missed others.
        long closedUpTo = _rule.ClosedUpTo(own.IsLeft, Math.Max(streamTime, _unmatched?.LastRound ?? -1));
        bool isClosed = item.Time <= closedUpTo;
        long windowStart = item.Time - _rule.ReachMs(other.IsLeft);
        bool mayMissPartners = item.Time < streamTime - _rule.GraceMs && windowStart < LiveFrom(other);
        if (isClosed || mayMissPartners || item.Time < LiveFrom(own)) own.Late.Drop(item);
        if (item.Time >= streamTime) _unmatched?.Release(own.IsLeft, streamTime);

        ReadOnlySpan<byte> key = own.Store.SerializeKey(item.Key.Value);
        long from = Math.Max(windowStart, LiveFrom(other));
        long to = item.Time + _rule.ReachMs(own.IsLeft);
        List<Cell> partners = other.Store.Raw.Read(key, from, to);
        bool hasId = EventHeaders.HasId(item.Headers);
        if (hasId && HasCopies(partners)) _task.RequireEvent().ExpectDuplicates();
        foreach (Cell partner in partners)
        {
            if (!_rule.NeedsPartner(other.IsLeft)) _unmatched!.Withdraw(other.IsLeft, key, partner.Time, item.Time);
            Headers headers = hasId ? IdentifyPair(item.Headers, partner, partners[0]) : item.Headers;
            _outlet.Send(new(item.Key, pair(item.Value, other.Read(partner.Value)), Math.Max(item.Time, partner.Time), headers));
        }
        if (partners.Count > 0 || needsPartner) return;

        // Until the grace period is over, a partner that is out of order too can still come.
        if (isClosed) _outlet.Send(item.With(pair(item.Value, default)));
        else _unmatched!.Add(own.IsLeft, key, item.Time, _value.WrittenSpan);
    }

    /// <summary>If the window has only one side, a record that can still get a partner needs the store's last millisecond.</summary>
    private long LiveFrom<T>(Side<T> side) => side.Store.Raw.LiveFrom() - (_rule.ReachMs(!side.IsLeft) == 0 ? 1 : 0);

    /// <summary>The pair with the first partner keeps the id. Pairs with two copies of one partner get the same id.</summary>
    private Headers IdentifyPair(Headers headers, Cell partner, Cell first)
    {
        if (IdentityOf(partner) == IdentityOf(first) && partner.Value.AsSpan().SequenceEqual(first.Value)) return headers;
        string place = FormattableString.Invariant($"{_rule.Name} at {partner.Time}");
        return _task.DeriveId(headers, place, JoinTags.FingerprintOf(partner.Tag), partner.Value);
    }

    private void Keep<TOwn>(in Item<TKey, TOwn> item, Side<TOwn> own)
    {
        if (!item.Value.Exists)
        {
            // This deletes nothing. But a tombstone's time makes older records expire, as it does in Kafka Streams.
            own.Store.Delete(item.Key.Value, item.Time, item.Time, tag: int.MaxValue);
            return;
        }
        _value.ResetWrittenCount();
        own.Values.Serialize(item.Value.Value, _value, new(MessageComponentType.Value, own.Store.Raw.Committed.Partition.Topic));
        ReadOnlySpan<byte> key = own.Store.SerializeKey(item.Key.Value);
        long tag = JoinTags.Next(own.Store.Raw.Read(key, item.Time, item.Time), item.Headers);
        own.Store.Raw.Put(key, item.Time, tag, _value.WrittenSpan, item.Time);
    }

    private void SendAlone(bool isLeft, byte[] key, long time, ReadOnlySpan<byte> value) => _outlet.Send(new(
        new(_left.Store.Raw.Deserialize(_keys, MessageComponentType.Key, key)),
        JoinSteps.Pair(isLeft ? _left.Read(value) : default, isLeft ? default : _right.Read(value)),
        time,
        Headers.Empty));

    private sealed record Side<T>(bool IsLeft, Store<TKey, T> Store, ISerde<T> Values, LateItems<TKey, T> Late)
    {
        public Maybe<T> Read(ReadOnlySpan<byte> value) => new(Store.Raw.Deserialize(Values, MessageComponentType.Value, value));
    }
}
