namespace Sluice.Streams.Operators;

/// <summary>Joins two tables. It stores nothing: a change of either side looks the key up in the other.</summary>
internal sealed class TableJoin<TKey, TLeft, TRight>(
    Outlet<TKey, TLeft> left, Outlet<TKey, TRight> right, Outlet<TKey, Joined<TLeft, TRight>> outlet, JoinKind kind)
{
    public void Connect()
    {
        left.ReadChanges(ReceiveLeft);
        right.ReadChanges(ReceiveRight);
        outlet.Find = Find;
    }

    private void ReceiveLeft(in Item<TKey, TLeft> item)
    {
        Maybe<TRight> partner = right.Find!(item.Key.Value, out long time);
        Send(item, Combine(item.Value, partner), Combine(item.Old, partner), time);
    }

    private void ReceiveRight(in Item<TKey, TRight> item)
    {
        Maybe<TLeft> partner = left.Find!(item.Key.Value, out long time);
        Send(item, Combine(partner, item.Value), Combine(partner, item.Old), time);
    }

    /// <summary>While a key has a partner, Kafka Streams passes on even a tombstone that deletes nothing.</summary>
    private void Send<T>(in Item<TKey, T> item, Maybe<Joined<TLeft, TRight>> result, Maybe<Joined<TLeft, TRight>> old, long partnerTime)
    {
        if (result.Exists || old.Exists || partnerTime >= 0)
            outlet.Send(new(item.Key, result, Math.Max(item.Time, partnerTime), item.Headers, old));
    }

    private Maybe<Joined<TLeft, TRight>> Find(TKey key, out long time)
    {
        Maybe<Joined<TLeft, TRight>> result = Combine(left.Find!(key, out long leftTime), right.Find!(key, out long rightTime));
        time = result.Exists ? Math.Max(leftTime, rightTime) : -1;
        return result;
    }

    private Maybe<Joined<TLeft, TRight>> Combine(Maybe<TLeft> leftValue, Maybe<TRight> rightValue)
    {
        bool exists = kind switch
        {
            JoinKind.Inner => leftValue.Exists && rightValue.Exists,
            JoinKind.Left => leftValue.Exists,
            _ => leftValue.Exists || rightValue.Exists,
        };
        return exists ? JoinSteps.Pair(leftValue, rightValue) : default;
    }
}
