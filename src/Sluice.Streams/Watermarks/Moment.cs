namespace Sluice.Streams.Watermarks;

/// <summary>The beginning of a poll.</summary>
/// <param name="Fastest">For each repartition topic, the watermark of a writer that has processed all that was written before.</param>
internal sealed record Moment(long Poll, IReadOnlyDictionary<string, Watermark> Fastest)
{
    public static Moment Never { get; } = new(-1, new Dictionary<string, Watermark>());

    public Watermark this[string topic] => Fastest.GetValueOrDefault(topic, Watermark.None);

    /// <summary>Returns this moment without event times after the given one.</summary>
    public Moment LimitTo(long time) => this with
    {
        Fastest = Fastest.ToDictionary(static pair => pair.Key, pair => pair.Value.Min(pair.Value with { Release = time, Close = time })),
    };
}
