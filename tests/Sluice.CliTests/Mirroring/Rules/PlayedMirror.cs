using System.Globalization;
using Sluice.CliTests.UnderTraffic;
using Sluice.Mirroring;
using Sluice.Operations.Reporting;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>The partition t-0 between two played sides.</summary>
internal sealed class PlayedMirror
{
    private readonly List<MirroredPartition> _others = [];

    public PlayedMirror(string source = "", string target = "", bool appends = false, bool endsWhenCaughtUp = true, string? schemas = null)
    {
        (Source, Target) = (new("source", Time), new("target", Time));
        (Source.Log, Target.Log) = (new(source), new(target));
        MirrorReport report = CreateReport();
        var options = new MirrorOptions(new(null, null), new(null, null)) { Appends = appends, EndsWhenCaughtUp = endsWhenCaughtUp };
        if (schemas is not null) options = options with { CopiesSchemas = true, SchemaTopic = schemas };
        Context = new MirrorContext(Source, Target, options, report, default);
        Log = new MirroredPartition(new("t", 0), new("t", report) { MaxBatchBytes = 1000, IsConfigured = true }, report, Time)
        {
            SourceStart = Source.Log.Start,
            SourceEnd = Source.Log.End,
            InitialSourceEnd = Source.Log.End,
            TargetStart = Target.Log.Start,
        };
    }

    public SkippingClock Time { get; } = new();

    public PlayedSide Source { get; }

    public PlayedSide Target { get; }

    public MirrorContext Context { get; }

    public MirroredPartition Log { get; }

    public List<string> Said { get; } = [];

    /// <summary>What the mirror has said that it waits for.</summary>
    public List<string> Awaited { get; } = [];

    public string Map => Show(Log.State!.Map);

    /// <summary>Reads syncs such as <c>3:5</c>. With <c>=</c> one is parallel, and with <c>+</c> or <c>-</c> a side has more.</summary>
    public static OffsetMap Parse(string map) => new(
    [
        .. from sync in map.Split(' ')
        let offsets = Array.ConvertAll(sync.TrimStart('=', '+', '-').Split(':'), one => long.Parse(one, CultureInfo.InvariantCulture))
        select new OffsetSync(offsets[0], offsets[1], sync[0] == '=') { TargetHasMore = sync[0] == '+', SourceHasMore = sync[0] == '-' },
    ]);

    public static string Show(OffsetMap map) => string.Join(' ', map.Syncs.Select(one =>
        $"{(one.IsParallel ? "=" : "")}{(one.TargetHasMore ? "+" : "")}{(one.SourceHasMore ? "-" : "")}{one.Source}:{one.Target}"));

    /// <summary>Adds a topic whose partition is copied from its start, in the same requests as t-0.</summary>
    public MirroredPartition AddTopic(string name, string source)
    {
        (Source.Others[name], Target.Others[name]) = (new(source), new(""));
        var log = new MirroredPartition(new(name, 0), new(name, Context.Report) { MaxBatchBytes = 1000 }, Context.Report, Time)
        {
            InitialSourceEnd = Source.Others[name].End,
            State = new CopyState(Parse("0:0"), $"{Source.TopicId}", null),
        };
        log.MarkVerified();
        _others.Add(log);
        return log;
    }

    public MirrorReport CreateReport() => new(Stub.Of<IReporter>((call, arguments) =>
    {
        bool isWait = call == nameof(IReporter.WaitFor);
        lock (Said) (isWait ? Awaited : Said).Add((arguments[0] as Exception)?.Message ?? $"{arguments[0]}");
        return isWait ? null : 0;
    }), Time);

    public async Task RefreshAsync()
    {
        await Task.WhenAll(Source.RefreshAsync(), Target.RefreshAsync());
        await Task.WhenAll(Context.Notes.RefreshAsync(), Context.OppositeNotes.RefreshAsync());
    }

    /// <summary>Copies from a place that counts as verified.</summary>
    public async Task CopyAsync(string map = "0:0", bool keepsGaps = false, CancellationTokenSource? stop = null)
    {
        await RefreshAsync();
        Log.State = new CopyState(Parse(map), Source.FindId("t"), null) { KeepsGaps = keepsGaps };
        Log.MarkVerified();
        await new RecordCopy(Context, [Log, .. _others], FetchSizes.MaxBytes).RunAsync(TimeSpan.MaxValue, stop?.Token ?? default);
    }
}
