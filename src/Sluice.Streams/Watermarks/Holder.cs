namespace Sluice.Streams.Watermarks;

/// <summary>The partition that the watermark of a repartition topic waits for.</summary>
/// <param name="Time">How far its task is, or -1.</param>
/// <param name="Stall">For how long it has not moved while something waited for it.</param>
internal sealed record Holder(TopicPartition Id, long Time, TimeSpan Stall);
