using Sluice.Base;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Replicas;

namespace Sluice.Server.Vitals;

/// <summary>
/// Keeps a broker that may have been replaced from acting as a leader, and sends its clients to other brokers. It closes their
/// connections, because every client then asks for new metadata, whatever request was waiting. Owned by the vitals lane.
/// </summary>
internal sealed class LeaderGuard(VitalsServices services, PeerLinks links, IReadOnlyList<(ProcessorLoop Loop, LanePulse Pulse)> loops)
{
    /// <summary>Metadata that is merely on its way arrives within so many ticks.</summary>
    private const int StaleTicks = 2;

    private (TopicsImage Topics, HashSet<int> Brokers)? _partners;
    private bool _isSuspected;
    private bool _doesWriteHang;
    private bool _hasReleasedWaiters;

    /// <summary>Why the broker refuses its clients, or null if it serves them.</summary>
    public NodeFinding? Refusal { get; private set; }

    /// <inheritdoc cref="LeaseRules.IsIsolated"/>
    public bool IsIsolated { get; private set; }

    /// <summary>True if a peer knows that this broker is fenced or demoted.</summary>
    public bool IsToldReplaced => links.Exchanges.Any(static link => link.SaysReplaced && link.BehindTicks >= StaleTicks);

    private int NodeId => services.Settings.NodeId;

    /// <summary>Takes this node's own vitals, and its verdict on them. Called for each tick.</summary>
    public void OnJudged(NodeVitals own, HealthVerdict verdict)
    {
        _isSuspected = verdict.Stopping.Contains(NodeId);
        _doesWriteHang = own.Disks.Exists(static disk =>
            (IoKind)disk.IoKind is IoKind.Write or IoKind.FlushBeforeAck && disk.UnfinishedMs >= HealthLimits.SuspectMs);
    }

    /// <summary>Called for each tick and each response to a probe.</summary>
    public void Check(Instant now)
    {
        BrokerView view = services.View.Current;
        foreach (ExchangeLink link in links.Exchanges) link.OnApplied(view.Image.Provenance.Offset);
        bool isOn = view.TopicSettings.Layers.Boolean(DemotionDecisions.EnableSetting)
            && !links.Exchanges.Any(static link => link.IsUnsupported);

        List<PeerContact> brokers = ContactsOf(LinkKind.Broker);
        List<PeerContact> voters = ContactsOf(LinkKind.Controller);
        if (services.Metadata.Voters.Find(NodeId) is not null) voters.Add(new PeerContact(NodeId, now, IsSilent: false));

        // A leader that is about to be demoted would acknowledge records that its successor never gets.
        Instant leaseEnd = _isSuspected && brokers.Count > 0 ? default : LeaseRules.FindLeaseEnd(voters, brokers);
        services.Standing.SetLeaseEnd(isOn ? leaseEnd : Instant.Never);

        IsIsolated = LeaseRules.IsIsolated(voters, brokers, id => FindPartners(view.Image.Topics).Contains(id));
        bool wasRefusing = Refusal is not null;
        Refusal = isOn && (IsIsolated || IsToldReplaced) ? NodeFinding.OfRefusal(NodeId, IsIsolated) : null;
        services.Standing.IsRefusingClients = Refusal is not null;

        bool hasLostRoles = isOn && (view.Demoted.Contains(NodeId) || !view.Image.Cluster.IsAlive(NodeId));
        ReleaseClients(hasLostRoles, beginsToRefuse: Refusal is not null && !wasRefusing);
    }

    /// <summary>
    /// A broker that knows of its demotion tells new requests where to go. But requests that wait behind a write that hangs, or on a loop
    /// that hangs, never get that far.
    /// </summary>
    private void ReleaseClients(bool hasLostRoles, bool beginsToRefuse)
    {
        bool isStuck = hasLostRoles && (_doesWriteHang || loops.Any(static watched => watched.Loop.IsStalled));
        bool mustRelease = beginsToRefuse || (isStuck && !_hasReleasedWaiters);
        _hasReleasedWaiters = isStuck;
        foreach ((ProcessorLoop loop, LanePulse pulse) in loops)
        {
            loop.IsStalled = pulse.StalledMs >= HealthLimits.SuspectMs;
            if (mustRelease) loop.Lane.Post(_ => loop.CloseWaiting(CloseReason.Replaced));
            if (loop.IsStalled && (hasLostRoles || Refusal is not null)) loop.Sockets.HangUp();
        }
    }

    private List<PeerContact> ContactsOf(LinkKind kind) =>
        [.. links.Exchanges.Where(link => link.Target.Kind == kind).Select(static link => link.Contact)];

    /// <summary>Returns the brokers that have a replica of any partition of this broker.</summary>
    private HashSet<int> FindPartners(TopicsImage topics)
    {
        if (_partners is var (known, brokers) && ReferenceEquals(known, topics)) return brokers;
        HashSet<int> partners =
        [
            .. from topic in topics.ByName.Values
               from partition in topic.Partitions
               where partition.Replicas.Contains(NodeId)
               from replica in partition.Replicas
               select replica,
        ];
        _partners = (topics, partners);
        return partners;
    }
}
