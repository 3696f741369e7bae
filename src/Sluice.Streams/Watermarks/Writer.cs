namespace Sluice.Streams.Watermarks;

/// <summary>What is known of a partition whose task writes to a repartition topic.</summary>
/// <param name="Done">
/// How far the fastest writer was at the last moment whose records this one has all committed. What it gets later is taken to be newer.
/// So an empty or idle partition holds nothing up.
/// </param>
/// <param name="IsGivenUp">True from the end of <see cref="StreamsOptions.PaceTimeout"/> until it moves.</param>
internal readonly record struct Writer(TopicPartition Id, WriterReport Report, Watermark Done, bool IsGivenUp = false);
