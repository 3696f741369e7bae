using System.Buffers.Binary;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Coordination.Groups;
using Sluice.Coordination.Shards;
using Sluice.Coordination.ShareGroups;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>
/// A shard of groups with the simplest possible driver: each decision is written, applied and answered at once. Every record goes through
/// the codec, as it does on a real node.
/// </summary>
internal sealed class GroupFixture
{
    /// <summary>After so much time a timer whose decision could not be written fires again, as on a real node.</summary>
    private const int RetryMs = 500;

    private readonly Prng _random = new(1);
    private readonly List<int> _batches = []; // where each begins in the log
    private readonly Queue<BackgroundWork> _backgroundWork = new();
    private readonly Dictionary<Uuid, string> _names = [];
    private readonly Dictionary<byte[], long> _writtenMs = []; // by the keys in the log, of which each is an object of its own

    public GroupFixture()
    {
        Shard = CreateShard();
        Run((shard, decision) => shard.OnLoaded(decision));
    }

    /// <summary>The shard. <see cref="Reload"/> replaces it.</summary>
    public GroupShard Shard { get; private set; }

    /// <summary>The topics and settings that the shard sees.</summary>
    public FakeCluster Cluster { get; } = new();

    /// <summary>Everything that was written, as (key, value) pairs; the value of a tombstone is null.</summary>
    public List<(byte[] Key, byte[]? Value)> Log { get; } = [];

    public int BatchCount => _batches.Count;

    /// <summary>Everything that a node would log.</summary>
    public List<ShardNote> Notes { get; } = [];

    /// <summary>If set, the groups may not take more memory.</summary>
    public bool IsMemoryUsedUp
    {
        set => Memory.Set(value ? 1 : 0);
    }

    public MemoryAccount Memory { get; } = MemoryAccount.Fixed(0);

    /// <summary>What the share coordinators were asked to do.</summary>
    public Queue<ShareStateChange> ShareChanges { get; } = new();

    public MemoryAccount PendingMemory { get; } = MemoryAccount.Fixed(100_000);

    /// <summary>Where the logs of all partitions begin, or null if their leaders don't answer.</summary>
    public long? LogStart { get; set; }

    /// <summary>If set, the searches for log starts wait here, each with its number of partitions.</summary>
    public Queue<(int Partitions, Action Answer)>? Searches { get; set; }

    /// <summary>If set, writes fail with this error.</summary>
    public ErrorCode WriteError { get; set; }

    /// <summary>The most bytes that the records of a decision may have.</summary>
    public long MaxBytes { get; set; } = long.MaxValue;

    /// <summary>If set, background work waits for <see cref="RunBackgroundWork"/>. Otherwise it is done at once.</summary>
    public bool DelaysBackgroundWork { get; set; }

    /// <summary>Says whether background work has no time left.</summary>
    public Func<bool> IsOverdue { get; set; } = static () => false;

    public Instant Now { get; private set; } = new(1_000_000_000);

    public long NowMs { get; private set; } = 1_700_000_000_000;

    private AgeClock Ages => field ??= new AgeClock(() => Now.Milliseconds, () => NowMs);

    /// <summary>Returns the types of the records since a position in the log, with a minus before those of tombstones.</summary>
    public string RecordsSince(int position) => string.Join(
        ' ',
        Log.Skip(position).Select(static record =>
            $"{(record.Value is null ? "-" : "")}{BinaryPrimitives.ReadInt16BigEndian(record.Key)}"));

    /// <summary>Creates or changes a topic, and lets the shard know.</summary>
    public void SetTopic(string name, int partitions)
    {
        Uuid id = Cluster.SetTopic(name, partitions).Id;
        int earlier = _names.Values.Count(known => known.Split('@')[0] == name);
        _names.TryAdd(id, earlier == 0 ? name : $"{name}@{earlier + 1}");
        Run((shard, decision) => shard.OnClusterChanged(decision));
    }

    public void DeleteTopic(string name)
    {
        Cluster.DeleteTopic(name);
        Run((shard, decision) => shard.OnClusterChanged(decision));
    }

    /// <summary>Returns the name of a topic, which may be deleted. If there was another topic of this name before, it ends in @2.</summary>
    public string NameOf(Uuid id) => _names[id];

    /// <summary>Returns the id of a topic, whose name is that of <see cref="NameOf"/>.</summary>
    public Uuid IdOf(string name) => _names.First(topic => topic.Value == name).Key;

    /// <summary>Sends a request to the shard. The response may come at once or later.</summary>
    public Call<TResponse> Send<TResponse>(
        Action<GroupShard, PendingRequest<TResponse>, Decision> decide, short version = 0, string clientId = "client")
    {
        var call = new Call<TResponse>(clientId, version);
        if (Run((shard, decision) => decide(shard, call, decision)) is var error && error != ErrorCode.None) call.Refuse(error);
        return call;
    }

    /// <summary>Lets time pass and fires the timers that become due.</summary>
    public void Advance(long milliseconds)
    {
        Instant end = Now.PlusMs(milliseconds);
        for (int fired = 0; Shard.Timers.NextDue <= end; fired++)
        {
            Assert.True(fired < 1_000_000, "timers fire again and again");
            MoveTo(Shard.Timers.NextDue > Now ? Shard.Timers.NextDue : Now);
            if (Shard.Timers.TakeDue(Now) is { } timer && Run((_, decision) => timer.Fire(decision)) != ErrorCode.None)
                Shard.Timers.Set(timer, Now.PlusMs(RetryMs));
        }
        MoveTo(end);
    }

    /// <summary>Changes the wall clock only.</summary>
    public void JumpWall(long milliseconds) => NowMs += milliseconds;

    /// <summary>Replaces the shard by one that is loaded from the log, as after a crash.</summary>
    public void Reload()
    {
        foreach (PendingRequest waiting in Shard.TakeWaiting()) waiting.Refuse(ErrorCode.NotCoordinator);
        _backgroundWork.Clear();
        string? before = ShardState.Of(Shard);
        Shard = CreateShard();
        foreach ((byte[] key, byte[]? value) in Compacted())
        {
            Assert.True(CoordinatorRecordCodec.Groups.TryRead(key, value, value is null, out CoordinatorRecord record));
            Shard.Apply(record with { WrittenMs = _writtenMs.GetValueOrDefault(key) }, producerId: -1);
        }
        if (before is not null && _batches.Count > 0) Assert.Equal(before, ShardState.Of(Shard));
        Run((shard, decision) => shard.OnLoaded(decision));
    }

    /// <summary>
    /// Returns the log as it may be read. Compaction knows the keys of its first records, has removed older ones up to a batch, and
    /// tombstones up to an earlier one. It may have begun while the log was read.
    /// </summary>
    private IEnumerable<(byte[] Key, byte[]? Value)> Compacted()
    {
        int known = _random.NextInt(Log.Count + 1);
        int rewritten = BatchUpTo(known);
        int expired = BatchUpTo(rewritten);
        int alreadyRead = _random.NextInt(2) * _random.NextInt(rewritten + 1);
        Dictionary<string, int> newest = [];
        for (int i = 0; i < known; i++) newest[Convert.ToHexString(Log[i].Key)] = i;
        for (int i = 0; i < Log.Count; i++)
        {
            bool isOld = i >= alreadyRead && i < rewritten && newest[Convert.ToHexString(Log[i].Key)] != i;
            bool isExpired = alreadyRead == 0 && i < expired && Log[i].Value is null;
            if (!isOld && !isExpired) yield return Log[i];
        }
    }

    private int BatchUpTo(int limit)
    {
        int[] starts = [0, .. _batches.Where(start => start <= limit)];
        return starts[_random.NextInt(starts.Length)];
    }

    private GroupShard CreateShard() => new()
    {
        Memory = Memory,
        PendingMemory = new(PendingMemory),
        ChangeShareStates = ShareChanges.Enqueue,
        FindLogStarts = (partitions, onFound) =>
        {
            if (Searches is null) Answer();
            else Searches.Enqueue((partitions.Length, Answer));

            void Answer() => onFound(LogStart is { } start ? partitions.ToDictionary(static one => one, _ => start) : []);
        },
    };

    /// <summary>Runs a decision. Returns the error of the write.</summary>
    public ErrorCode Run(Action<GroupShard, Decision> decide)
    {
        Ages.Compare();
        var decision = new Decision { Now = Now, NowMs = NowMs, SteadyTimeMs = Ages.ExpiryTimeMs, Random = _random, Cluster = Cluster };
        decide(Shard, decision);
        ErrorCode error = decision.Records.Count > 0 && WriteError != ErrorCode.None ? WriteError
            : decision.Records.Sum(static record => BytesOf(in record)) > MaxBytes ? ErrorCode.UnknownServerError
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            if (decision.IfNotWritten is { } instead) Run((_, next) => instead(error, next));
            return error;
        }
        if (decision.Records.Count > 0) _batches.Add(Log.Count);
        foreach (CoordinatorRecord record in decision.Records)
        {
            Write(in record);
            Shard.Apply(in record, decision.Producer?.Id ?? -1);
        }
        decision.RunChanges();
        Notes.AddRange(decision.Notes);
        foreach (ShardNote note in decision.Notes) Shard.History.OnNoted(note, NowMs);
        foreach (DecidedResponse response in decision.Responses) response.Send();
        foreach (BackgroundWork work in decision.BackgroundWork) _backgroundWork.Enqueue(work);
        if (!DelaysBackgroundWork) RunBackgroundWork();
        return ErrorCode.None;
    }

    private static long BytesOf(in CoordinatorRecord record)
    {
        var writer = new WireWriter();
        CoordinatorRecordCodec.WriteKey(writer, in record);
        if (record.Value is not null) CoordinatorRecordCodec.WriteValue(writer, in record);
        return writer.Length;
    }

    /// <summary>Does the work that the shard has asked for.</summary>
    public void RunBackgroundWork()
    {
        while (_backgroundWork.TryDequeue(out BackgroundWork work))
        {
            if (!work.IsNeeded()) continue;
            Action<Decision> decide = work.Run(IsOverdue);
            Run((_, decision) => decide(decision));
        }
    }

    private void Write(in CoordinatorRecord record)
    {
        var key = new WireWriter();
        CoordinatorRecordCodec.WriteKey(key, in record);
        var value = new WireWriter();
        if (record.Value is not null) CoordinatorRecordCodec.WriteValue(value, in record);
        Log.Add((key.Written.ToArray(), record.Value is null ? null : value.Written.ToArray()));
        _writtenMs.Add(Log[^1].Key, NowMs);
    }

    private void MoveTo(Instant time)
    {
        NowMs += time.MsSince(Now);
        Now = time;
    }

    /// <summary>A request and its response.</summary>
    internal sealed class Call<TResponse>(string clientId, short version) : PendingRequest<TResponse>(clientId, "/127.0.0.1", version)
    {
        private TResponse? _response;

        /// <summary>True once there is a response, or an error of the coordinator.</summary>
        public bool IsDone { get; private set; }

        /// <summary>The error of the coordinator itself, if it refused the request.</summary>
        public ErrorCode RefusedWith { get; private set; }

        /// <summary>The response. Fails if there is none yet.</summary>
        public TResponse Response
        {
            get
            {
                Assert.True(IsDone, "there is no response yet");
                Assert.Equal(ErrorCode.None, RefusedWith);
                return _response!;
            }
        }

        public override void Refuse(ErrorCode error)
        {
            Assert.False(IsDone, "two responses to one request");
            IsDone = true;
            RefusedWith = error;
        }

        public override void Send(TResponse response)
        {
            Assert.False(IsDone, "two responses to one request");
            IsDone = true;
            _response = response;
        }
    }
}
