using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Locks itself out of topics, lets itself in again, and asks brokers for these topics. Each response must follow from the ACLs that the
/// broker has. Some topics stay locked: no broker that has started since may let the client in, not even for a moment.
/// </summary>
internal sealed class AclAdmin(ClusterWorld world, string name) : ClusterClient(world, name)
{
    private const int FlippedTopics = 4;

    private readonly List<(string Topic, int[] Lives)> _locked = []; // with the life of each node when that was acknowledged
    private int _lastTopic;

    /// <summary>The nodes log in to the controllers as a super user. Clients are anonymous, and may use what has no ACLs.</summary>
    public static IEnumerable<(string, string)> Settings =>
    [
        .. SteppedLogins.Plain(), .. SteppedAcls.Open, ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"),
    ];

    /// <summary>Compares the metadata with what was acknowledged. Call it only at the end.</summary>
    public void Check(MetadataImage image)
    {
        foreach ((string topic, _) in _locked)
        {
            if (!IsLocked(image.Security, topic)) throw new ViolationException("acls", $"the ACLs of {topic} are lost");
        }
    }

    protected override void Act()
    {
        string flipped = $"flipped-{World.Random.NextInt(FlippedTopics)}";
        switch (World.Random.NextInt(8))
        {
            case 0: Lock($"locked-{++_lastTopic}", isForGood: true); break;
            case 1: Lock(flipped, isForGood: false); break;
            case 2: Unlock(flipped); break;
            case 3 or 4 when _locked.Count > 0: Probe(_locked[^1].Topic, _locked[^1].Lives); break;
            default: Probe(flipped, livesWhenLocked: null); break;
        }
    }

    private void Lock(string topic, bool isForGood)
    {
        var request = new CreateAclsRequest
        {
            Creations = [SteppedAcls.Of("*", AclOperation.All, topic), SteppedAcls.Of("ANONYMOUS", AclOperation.All, topic, denies: true)],
        };
        Ask<CreateAclsResponse>(AnyBroker(), ApiKey.CreateAcls, 3, request, response =>
        {
            if (IsAcknowledged($"locks {topic}", response.Results[0].ErrorCode) && isForGood)
                _locked.Add((topic, [.. World.Cluster.Members.Select(static one => one.Life)]));
        });
    }

    private void Unlock(string topic) => Ask<DeleteAclsResponse>(
        AnyBroker(), ApiKey.DeleteAcls, 3, new DeleteAclsRequest { Filters = [SteppedAcls.FilterOf(topic)] },
        response => IsAcknowledged($"unlocks {topic}", response.FilterResults[0].ErrorCode));

    private void Probe(string topic, int[]? livesWhenLocked)
    {
        SteppedMember broker = AnyBroker();
        (int life, SecurityImage? before) = (broker.Life, broker.Broker?.View.Image.Security);
        var request = new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false };
        Ask<MetadataResponse>(broker, ApiKey.Metadata, 12, request, response =>
        {
            bool isDenied = response.Topics[0].ErrorCode == (short)ErrorCode.TopicAuthorizationFailed;
            if (isDenied) World.Tally.Count(Counter.DeniedRequests);
            if (!isDenied && life > livesWhenLocked?[broker.Id - 1])
                throw new ViolationException("acls", $"{broker.Id} has started after {topic} was locked, and lets the client in");
            bool isUnchanged = before is not null && life == broker.Life && ReferenceEquals(before, broker.Broker?.View.Image.Security);
            if (isUnchanged && isDenied != IsLocked(before!, topic))
                throw new ViolationException("acls", $"{broker.Id} does not follow its ACLs for {topic}");
        });
    }

    private bool IsAcknowledged(string what, short code)
    {
        var error = (ErrorCode)code;
        World.Trace.Add($"{Name} {what}: {error}");
        if (error is ErrorCode.NotController or ErrorCode.RequestTimedOut) return false;
        if (error != ErrorCode.None) throw new ViolationException("unexpected-answer", $"{Name} {what}, and gets {error}");
        World.Tally.Count(Counter.AclChanges);
        return true;
    }

    /// <summary>The two ACLs of a topic come and go together, and a repeated request adds none.</summary>
    private static bool IsLocked(SecurityImage image, string topic) => image.Acls.Values.Count(acl => acl.ResourceName == topic) switch
    {
        0 => false,
        2 => true,
        int count => throw new ViolationException("acls", $"{topic} has {count} ACLs"),
    };
}
