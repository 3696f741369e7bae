using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Memory;

namespace Sluice.Stepped;

/// <summary>
/// The links between simulated hosts. Each direction has its own latency, and can be cut alone. What is sent over a cut link arrives when
/// it works again, as TCP repeats it.
/// </summary>
internal sealed class SimulatedLinks(Prng random, long maxLatencyNs) : IMemoryLinks, ILaneOwner
{
    private readonly Dictionary<(string From, string To), Link> _links = [];
    private SteppingScheduler? _scheduler;
    private Lane? _lane;
    private bool _isLosing;

    /// <summary>Must be called before the first connection.</summary>
    public void Use(SteppingScheduler scheduler)
    {
        _scheduler = scheduler;
        _lane = scheduler.Create(new LaneSettings("links"), this, transport: null, static (_, failure) => throw failure);
    }

    public void Cut(string from, string to) => Find(from, to).IsCut = true;

    /// <summary>Gives a link another latency, until it is repaired.</summary>
    public void Slow(string from, string to, int maxLatencyMs) => Find(from, to).MaxLatencyNs = maxLatencyMs * 1_000_000L;

    public void Repair(string from, string to)
    {
        Link link = Find(from, to);
        link.IsCut = false;
        link.MaxLatencyNs = maxLatencyNs;
        if (link.Stall is { } stall) _lane!.Arm(stall, Clock.Now(_scheduler!.Time));
        link.Schedule(this);
    }

    /// <summary>Runs an action, and loses whatever it sends, such as the news that connections have ended.</summary>
    public void Lose(Action action)
    {
        _isLosing = true;
        action();
        _isLosing = false;
    }

    public bool IsCut(string from, string to) => Find(from, to).IsCut;

    /// <summary>Delays what some connections of a link send, as lost packets do. The other connections overtake them.</summary>
    public void Stall(string from, string to, Func<int, bool> isStalled, int milliseconds)
    {
        Link link = Find(from, to);
        if (link.Stall is not null) return;
        link.Stall = new Stalling(this, link, isStalled);
        _lane!.Arm(link.Stall, Clock.Now(_scheduler!.Time).PlusMs(milliseconds));
    }

    void IMemoryLinks.Carry(string from, string to, int connection, Action arrive)
    {
        if (_isLosing) return;
        Link link = Find(from, to);
        if (link.Stall is { } stall && stall.IsStalled(connection)) stall.Waiting.Add(arrive);
        else Send(link, arrive);
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready)
    {
    }

    bool ILaneOwner.EndOfStep(Lane lane) => false;

    private void Send(Link link, Action arrive)
    {
        Instant due = new(Clock.Now(_scheduler!.Time).Nanoseconds + random.NextInt((int)link.MaxLatencyNs));
        if (due < link.Last) due = link.Last; // nothing overtakes
        link.Last = due;
        link.Waiting.Enqueue((due, arrive));
        link.Schedule(this);
    }

    private Link Find(string from, string to)
    {
        if (!_links.TryGetValue((from, to), out Link? link)) _links.Add((from, to), link = new Link { MaxLatencyNs = maxLatencyNs });
        return link;
    }

    private sealed class Stalling(SimulatedLinks links, Link link, Func<int, bool> isStalled) : LaneTimer
    {
        public Func<int, bool> IsStalled => isStalled;

        public List<Action> Waiting { get; } = [];

        public override void Fire(Lane lane)
        {
            link.Stall = null;
            foreach (Action arrive in Waiting) links.Send(link, arrive);
        }
    }

    private sealed class Link : LaneTimer
    {
        private SimulatedLinks? _links;

        public Queue<(Instant Due, Action Arrive)> Waiting { get; } = new();

        public Instant Last { get; set; }

        public bool IsCut { get; set; }

        public Stalling? Stall { get; set; }

        public long MaxLatencyNs { get; set; }

        public void Schedule(SimulatedLinks links)
        {
            _links = links;
            if (!IsCut && Waiting.TryPeek(out var next)) links._lane!.Arm(this, next.Due);
        }

        public override void Fire(Lane lane)
        {
            while (!IsCut && Waiting.TryPeek(out var next) && next.Due <= lane.Now)
            {
                Waiting.Dequeue();
                next.Arrive();
            }
            Schedule(_links!);
        }
    }
}
