using Sluice.Streams.Tasks;

namespace Sluice.Streams.Watermarks;

/// <summary>
/// What a task tells the readers of a repartition topic. It is in the metadata of the task's offsets, so it commits with the records,
/// costs the same for any number of readers, and is in no topic that users or older releases read.
/// </summary>
/// <param name="Time">The task has processed all that is older, on all its inputs.</param>
/// <param name="Progress">The highest time of the inputs whose times the topic's records get. A table for lookups is none of them.</param>
/// <param name="Written">The highest time that it has written to the topic.</param>
/// <param name="Held">The oldest result that its windows, joins and timers will still write.</param>
/// <param name="Settled">It has written all that this watermark of its input has made due.</param>
/// <param name="Delayed">The oldest merged update among the held results. It needs no further record, so readers can wait for it.</param>
internal readonly record struct WriterReport(
    long Time, long Progress, long Written, long Held = WriterReport.Nothing, long Settled = -1, long Delayed = WriterReport.Nothing)
{
    /// <summary>The value of <see cref="Held"/> without such results.</summary>
    public const long Nothing = long.MaxValue;

    /// <summary>The value of <see cref="Settled"/> while work is due.</summary>
    public const long Busy = -2;

    /// <summary>Release 0.4.0 writes and reads this mark too.</summary>
    private const string TimeMark = "/next";

    private const string SettledMark = "/settled", ProgressMark = "/progress/", WrittenMark = "/written/", HeldMark = "/held/";
    private const string DelayedMark = "/delayed/";

    public static WriterReport None { get; } = new(-1, -1, -1);

    public static WriterReport Read(string? metadata, string topic) => new(
        TaskMarks.Find(metadata, TimeMark),
        TaskMarks.Find(metadata, ProgressMark + topic),
        TaskMarks.Find(metadata, WrittenMark + topic),
        TaskMarks.Find(metadata, HeldMark + topic) is >= 0 and long held ? held : Nothing,
        TaskMarks.Find(metadata, SettledMark),
        TaskMarks.Find(metadata, DelayedMark + topic) is >= 0 and long delayed ? delayed : Nothing);

    public void Write(TaskMarks marks, string topic)
    {
        marks.Set(TimeMark, Time);
        marks.Set(ProgressMark + topic, Progress);
        marks.Set(WrittenMark + topic, Written);
        marks.Set(HeldMark + topic, Held == Nothing ? -1 : Held);
        marks.Set(SettledMark, Settled);
        marks.Set(DelayedMark + topic, Delayed == Nothing ? -1 : Delayed);
    }
}
