using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// The changelogs and repartition topics that the records of one input partition reach, now and in earlier versions of the topology.
/// They show when state lacks records because its step was removed and added again, as in a rollback.
/// </summary>
/// <remarks>
/// The input's offset has a mark <c>/fed/TOPIC/TOPIC_ID</c> for each of them, so a topic that is created again has no past.
/// A mark is 0, and becomes 1 when the offset moves in a version that doesn't feed the topic.
/// The offsets of a removed input or repartition topic can expire, and the topic would look new when it returns. So a topic whose records
/// have gone into state adds the mark <c>/input/TOPIC/TOPIC_ID</c>, with the value 2, to its own offset. All other offsets of the group
/// copy such marks, also those of later versions, and keep them for good. Stored offsets may also have such a mark with the value 0 or 1.
/// That mark counts too, but is not copied.
/// </remarks>
internal sealed class FedTopics
{
    private const long Complete = 0;
    private const long HasGap = 1;
    private const long WasRead = 2;

    private readonly StreamsContext _context;
    private readonly TopicPartitionOffset _start;
    private readonly Dictionary<int, long> _committed;
    private readonly int[] _fedNow;
    private readonly int _inputId;

    public FedTopics(StreamsContext context, TopicPartitionOffset start)
    {
        (_context, _start, _committed) = (context, start, TaskMarks.ReadFed(start.Metadata));
        IEnumerable<string> changelogs = ListSteps().SelectMany(static step => step.Stores, (_, store) => store.ChangelogTopic(context.Id));
        IEnumerable<string> repartitions = from topic in context.Topology.RepartitionTopics where Reaches(topic.Upstream) select topic.Name;
        _fedNow = [.. changelogs.Concat(repartitions).Select(FindMarkId)];
        _inputId = FindInputId(start.Topic, context.TopicIds.GetValueOrDefault(start.Topic));
    }

    /// <summary>True if the committed offset names a gap that the next commit forgets.</summary>
    public bool ClosesGap => Array.Exists(_fedNow, id => _committed.GetValueOrDefault(id) == HasGap);

    /// <summary>True if the committed offset has yet to copy the mark of a topic that has fed state.</summary>
    public bool LacksInputMarks => !_context.ReadPartitions.ListInputMarks().All(_committed.ContainsKey);

    /// <summary>True if an offset says that some version of the topology has put records of the topic into its state.</summary>
    public static bool HasFedState(TopicDescription input, IEnumerable<TopicPartitionOffset> offsets) =>
        offsets.Any(offset => TaskMarks.ReadFed(offset.Metadata).ContainsKey(FindInputId(input.Name, input.Id)));

    /// <summary>Returns the ids of the marks with which an offset names topics that have fed state.</summary>
    public static IEnumerable<int> ReadInputMarks(TopicPartitionOffset offset) =>
        from mark in TaskMarks.ReadFed(offset.Metadata) where mark.Value == WasRead select mark.Key;

    /// <summary>Call this when the task's state is restored. An empty store may begin anywhere, as that of a new step does.</summary>
    public void ThrowIfStateHasGap(TaskState state)
    {
        IEnumerable<string> empty = from store in state.Stores where store.MaxTime < 0 select store.Description.Name;
        string[] incomplete = [.. FindGaps().Except(empty).Except(_context.Options.IncompleteStores)];
        if (incomplete is not []) throw RuntimeErrors.StateHasGap(_context.Id, incomplete, _start.TopicPartition);
    }

    /// <summary>Returns the names of the stores that lack records of this input.</summary>
    public IEnumerable<string> FindGaps() =>
        from step in ListSteps()
        where !IsCheckedDownstream(step)
        from store in step.Stores
        where FindMark(store.ChangelogTopic(_context.Id)) == HasGap
        select store.Name;

    /// <summary>Sets the marks for a commit of this offset.</summary>
    public void WriteMarks(TaskMarks marks, long offset)
    {
        bool haveRecordsPassed = offset != _start.Offset.Value;
        HashSet<int> inputs = [.. _context.ReadPartitions.ListInputMarks()];
        if (offset > 0 && _context.ReadPartitions.FeedsState(_start.Topic)) inputs.Add(_inputId);
        marks.Fed =
        [
            .. _fedNow.Select(static id => (id, Complete)),
            .. from mark in _committed
               where mark.Value != WasRead && !_fedNow.Contains(mark.Key) && !inputs.Contains(mark.Key)
               select (mark.Key, haveRecordsPassed ? HasGap : mark.Value),
            .. inputs.Select(static id => (id, WasRead)),
        ];
    }

    private static int FindInputId(string topic, Uuid id) => TaskMarks.Hash($"/input/{topic}/{id}");

    /// <summary>If a step's repartition topic has got all records, the task that reads the topic knows which the step has missed.</summary>
    private bool IsCheckedDownstream(Step step) =>
        !step.Sources.Contains(_start.Topic) && step.Sources.Any(topic => FindMark(topic) == Complete);

    private IEnumerable<Step> ListSteps() => _context.Topology.Subtopologies.SelectMany(static part => part.Steps)
        .Where(step => step.Stores.Count > 0 && Reaches(step.Sources));

    private bool Reaches(IEnumerable<string> topics) => _context.Topology.AddUpstream(topics).Contains(_start.Topic);

    private long? FindMark(string topic) => _committed.TryGetValue(FindMarkId(topic), out long value) ? value : null;

    private int FindMarkId(string topic) => TaskMarks.Hash($"/fed/{topic}/{_context.TopicIds.GetValueOrDefault(topic)}");
}
