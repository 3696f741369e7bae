using System.Globalization;
using Sluice.Base;
using Sluice.Server.Network;
using Sluice.Server.Requests;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Hostile;

/// <summary>
/// Runs a node with hostile and normal clients. The normal ones must get all responses in order. Afterwards the node must have released all
/// buffers, and logged no errors. <c>SLUICE_HOSTILE_SEEDS</c> sets the number of runs, and <c>SLUICE_HOSTILE_FIRST</c> the first seed.
/// </summary>
public sealed class HostilePeerTests
{
    private const int Rounds = 120;
    private const int Peers = 6;
    private const int RequestBytes = 1 << 20;
    private const int KeptScratchBytes = 2 << 20;

    public static TheoryData<ulong> Seeds
    {
        get
        {
            ulong first = Variable("SLUICE_HOSTILE_FIRST", 1);
            ulong count = Variable("SLUICE_HOSTILE_SEEDS", 4);
            var seeds = new TheoryData<ulong>();
            for (ulong i = 0; i < count; i++) seeds.Add(first + i);
            return seeds;
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Hostile_clients_do_not_disturb_others_or_leak_memory(ulong seed)
    {
        SteppedNode node = SteppedNode.Running(seed, new SteppedOptions
        {
            WatchesLocks = false,
            CutsStreams = seed % 2 == 0,
            Properties =
            [
                ("socket.request.max.bytes", RequestBytes.ToString(CultureInfo.InvariantCulture)),
                ("queued.max.request.bytes", (4 * RequestBytes).ToString(CultureInfo.InvariantCulture)),
            ],
        });
        var random = new Prng(seed, "hostile-peers");
        node.Connect("prepare").CreateTopic("hostile", partitions: 2);
        HonestPeer[] honest = [new(node, "honest-a"), new(node, "honest-b")];
        HostilePeer[] hostile = [.. Enumerable.Range(0, Peers).Select(i => new HostilePeer(node, random.Stream($"hostile-{i}-{seed}")))];

        for (int round = 0; round < Rounds; round++)
        {
            foreach (HostilePeer peer in hostile) peer.Act();
            foreach (HonestPeer peer in honest) peer.Act(random);
            Step(node, random);
            foreach (HonestPeer peer in honest) peer.Take();
        }
        node.RunUntil(() =>
        {
            foreach (HonestPeer peer in honest) peer.Take();
            return honest.All(peer => peer.OpenRequests == 0);
        });
        foreach (HonestPeer peer in honest) peer.CheckAll();

        Assert.True(hostile.Sum(peer => peer.Closed) > 0, "no connection was ever closed");
        Assert.True(honest.All(peer => peer.Responses > Rounds / 2));
        foreach (HonestPeer peer in honest) peer.Leave();
        foreach (HostilePeer peer in hostile) peer.Leave();
        node.Skip(700_000);
        AssertNothingIsHeld(node);
        Assert.Empty(node.Log.Errors);
        node.AssertAlive();
    }

    /// <summary>Runs a few steps, or advances the clock.</summary>
    private static void Step(SteppedNode node, Prng random)
    {
        if (random.NextInt(5) == 0) node.RunFor(random.NextInt(15_000));
        else node.RunUntilIdle();
    }

    private static void AssertNothingIsHeld(SteppedNode node)
    {
        foreach (ProcessorLoop loop in node.Node!.Network.Loops)
        {
            Assert.Equal(0, loop.Buffers.RentedBytes);
            LoopState state = ((RequestDispatcher)loop.Dispatcher).Loop;
            Assert.InRange(state.Scratch.Plain.Length + state.Scratch.Compressed.Length, 0, KeptScratchBytes);
        }
    }

    private static ulong Variable(string name, ulong otherwise) =>
        ulong.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out ulong value) ? value : otherwise;
}
