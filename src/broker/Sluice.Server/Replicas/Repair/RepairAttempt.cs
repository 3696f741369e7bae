using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Storage.Corruption;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Repair;

/// <summary>
/// Goes once through a damaged log: surveys the suspect segments, and then rebuilds each faulty one for which the other replicas have what
/// it lacks. Owned by the lane of repairs, which does other work between its steps.
/// </summary>
/// <param name="context">The replica.</param>
/// <param name="onSurveyed">Called when the damaged ranges are known and durable, with whether anything is wrong.</param>
/// <param name="onEnded">Called at the end, unless the attempt was cancelled.</param>
internal sealed class RepairAttempt(RepairContext context, Action<bool> onSurveyed, Action<RepairAttempt> onEnded)
{
    private const int StepBytes = 1 << 20;

    private readonly HashSet<long> _surveyed = [];
    private IDisposable? _work; // unless the log's writer has it
    private volatile bool _isCancelled;

    /// <summary>True if nothing is left to repair.</summary>
    public bool IsSound { get; private set; }

    /// <summary>True if a part was repaired.</summary>
    public bool HasProgressed { get; private set; }

    /// <summary>What the other replicas have said about a range that none of them will supply. Null if there is no such range.</summary>
    public Answers? Hopeless { get; private set; }

    /// <inheritdoc cref="SegmentRebuild.Problem"/>
    public string? Problem { get; private set; }

    private PartitionImage? State =>
        context.Services.Peers.View.Current.Image.Topics.Partition(context.Partition.TopicId, context.Partition.Name.Partition);

    public void Begin() => context.Services.EndCompaction(context.Partition, () => Later(Survey));

    public void Cancel()
    {
        _isCancelled = true;
        Hold(null);
    }

    private void Survey() => AsWriter(static (repair, nowMs) => repair.BeginSurvey(nowMs), survey =>
    {
        // A segment that is suspect again at once must wait for the next attempt.
        Hold(survey);
        if (survey is not null && _surveyed.Add(survey.EndOffset))
        {
            Read(survey);
            return;
        }

        bool hasFault;
        using (context.Log.Lock.EnterScope()) hasFault = context.Log.HasKnownFault;
        onSurveyed(hasFault);
        RebuildFrom(0);
    });

    private void Read(SegmentCheck survey)
    {
        if (survey.Step(StepBytes)) Survey();
        else Later(() => Read(survey));
    }

    private void RebuildFrom(long offset)
    {
        Hold(null);
        AsWriter((repair, nowMs) => repair.BeginRebuild(offset, nowMs), rebuild =>
        {
            Hold(rebuild);
            if (rebuild is not null) Continue(rebuild);
            else AsWriter(static (repair, _) => repair.TryFinish(), End);
        });
    }

    private void Continue(SegmentRebuild rebuild)
    {
        switch (rebuild.Advance())
        {
            case RebuildStep.Continue:
                Later(() => Continue(rebuild));
                break;

            // Once the topic is deleted, nobody can be asked. That must not count as the answer that nobody has the records.
            case RebuildStep.NeedsRecords when State is { } state:
                Ask(rebuild, FindSources(state), new Answers(rebuild.Wanted.FirstOffset));
                break;
            case RebuildStep.Replace:
                Replace(rebuild);
                break;
            default:
                Problem ??= rebuild.Problem;
                RebuildFrom(rebuild.EndOffset);
                break;
        }
    }

    private Queue<int> FindSources(PartitionImage state) =>
        new(state.Replicas.Where(id => id != context.Services.Peers.View.Current.NodeId)
            .OrderByDescending(id => (id == context.LastSource, id == state.Leader, state.Isr.Contains(id))));

    private void Ask(SegmentRebuild rebuild, Queue<int> sources, Answers answers)
    {
        ClusterImage cluster = context.Services.Peers.View.Current.Image.Cluster;
        while (sources.TryPeek(out int next) && !cluster.IsAlive(next)) answers.Absent.Add(sources.Dequeue());
        if (!sources.TryDequeue(out int source))
        {
            OnNotSupplied(rebuild, answers);
            return;
        }

        context.Sources.Ask(source, context.Partition, rebuild.Wanted.FirstOffset, context.Lane, answer =>
        {
            if (_isCancelled) return;
            if (TryTake(rebuild, source, answer))
            {
                context.LastSource = source;
                Continue(rebuild);
                return;
            }

            answers.Add(source, answer);
            Ask(rebuild, sources, answers);
        });
    }

    private bool TryTake(SegmentRebuild rebuild, int source, FetchResponsePartition? answer)
    {
        if (answer is not { ErrorCode: 0, Records: { } records }) return false;
        context.FetchedBytes += records.Length;
        context.Counters.FetchedBytes += records.Length;
        long committedEnd = State?.Isr.Contains(source) == true ? answer.HighWatermark : 0;
        if (!rebuild.Offer(records, believesGaps: false, committedEnd)) return false;

        // The repair of a single corrupt segment needs no more if the segment turns out to be what it was.
        bool isFirst = rebuild.Wanted.FirstOffset <= context.Log.LogStartOffset;
        bool isWhole = context.Copy.TryContinue(isFirst, source, answer.RemovedEndOffset, answer.RemovalCount);
        if (!isWhole && (context.Copy.HasBegun || !rebuild.WasDamaged)) rebuild.IsMixed = true;
        return true;
    }

    private void OnNotSupplied(SegmentRebuild rebuild, Answers answers)
    {
        bool isAccepted = context.AcceptsLoss && answers.Undecided.Count == 0;
        bool mayKeepOwn = !rebuild.Wanted.IsCertain && (answers.AreComplete || !rebuild.MayBeShifted);
        if (!answers.AreComplete && !isAccepted && context.Lane.Now < context.TimeoutEnd)
        {
            RebuildFrom(rebuild.EndOffset);
        }
        else if ((answers.AreComplete || isAccepted)
            && answers.Records.Any(records => rebuild.Offer(records, believesGaps: true, committedEnd: 0)))
        {
            Continue(rebuild);
        }
        else if (mayKeepOwn || context.AcceptsLoss)
        {
            rebuild.GiveUp(answers.NextChance);
            Later(() => Continue(rebuild));
        }
        else
        {
            // If only some replicas have deleted these records, this one follows them only to the end of its damage.
            long? deletedTo = answers.DeletedTo;
            if (answers.ExpiredTo is { } expiredTo) deletedTo ??= Math.Min(expiredTo, rebuild.Wanted.EndOffset);
            Hold(null);
            AsWriter((repair, _) => repair.TryDrop(deletedTo, rebuild.EndOffset), isDropped =>
            {
                HasProgressed |= isDropped;
                if (!isDropped && rebuild.Wanted.FirstOffset >= context.Log.LogStartOffset) Hopeless = answers;
                RebuildFrom(rebuild.EndOffset);
            });
        }
    }

    private void Replace(SegmentRebuild rebuild)
    {
        _work = null;
        context.Partition.RunAsWriter(context.Lane, (log, nowMs) =>
        {
            using (rebuild)
            {
                List<PendingDeletion> renamed = [];
                bool isReplaced = !_isCancelled && rebuild.Replace(nowMs);
                log.TakePendingDeletions(renamed);
                renamed.ForEach(context.Services.Delete);
                return isReplaced;
            }
        }, isReplaced =>
        {
            HasProgressed |= isReplaced;
            bool mustCopyAll = isReplaced && rebuild.IsMixed;
            if (mustCopyAll) context.Copy.BeginAgain();
            if (isReplaced && rebuild.Lost.Count > 0)
            {
                context.HasLost = true;
                context.Services.Log.LossAccepted(string.Join(", ", rebuild.Lost), context.Partition.Name);
                if (rebuild.UnknownTransactions.Count > 0)
                    context.Services.Log.ResultsLost(string.Join(", ", rebuild.UnknownTransactions), context.Partition.Name);
            }

            // The copy begins at the start of the log, so it is left to the next attempt.
            if (!_isCancelled) RebuildFrom(mustCopyAll ? long.MaxValue : rebuild.EndOffset);
        }, isSlow: true);
    }

    private void End(bool isSound)
    {
        IsSound = isSound;
        context.Services.Peers.RequestFlush(context.Partition); // the log may have a new segment
        onEnded(this);
    }

    private void Hold(IDisposable? work)
    {
        _work?.Dispose();
        _work = work;
    }

    private void Later(Action step) => context.Lane.Post(_ =>
    {
        if (!_isCancelled) step();
    });

    private void AsWriter<T>(Func<LogRepair, long, T> step, Action<T?> next) => context.Partition.RunAsWriter(
        context.Lane,
        (log, nowMs) => _isCancelled ? default : log.Repair(repair => step(repair, nowMs)),
        result =>
        {
            if (_isCancelled) (result as IDisposable)?.Dispose();
            else next(result);
        },
        isSlow: true);
}
