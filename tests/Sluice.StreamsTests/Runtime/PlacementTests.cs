using Sluice.Streams.Assignment;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class PlacementTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Groups_settle_evenly_without_two_owners_and_a_new_instance_takes_only_its_share()
    {
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            Dictionary<string, int> counts = new() { ["wide"] = random.Next(4, 14), ["narrow"] = random.Next(1, 5) };
            List<Member> members = [];
            for (int step = 0; step < 6; step++)
            {
                if (members.Count > 1 && random.Next(3) == 0) members.RemoveAt(random.Next(members.Count));
                else members.Insert(random.Next(members.Count + 1), new Member($"m{step}", [.. counts.Keys], seed % 2));

                int owned = members.Sum(member => member.Numbers.Length), revoked = 0, rounds = 0;
                do
                {
                    revoked += Rebalance(members, counts);
                    Assert.True(++rounds <= 6, $"Seed {seed} doesn't settle.");
                }
                while (members.Exists(member => member.Orders.WarmUp.Length > 0 || member.Numbers.Length < member.Orders.Active.Length));

                Assert.Equal(0, Rebalance(members, counts));
                Assert.Equal(counts.Values.Sum(), members.Sum(member => member.Owned.Count));
                if (owned == counts["wide"]) Assert.InRange(revoked, 0, (owned / members.Count) + 2);
                foreach ((string topic, int count) in counts)
                {
                    int share = count / members.Count;
                    Assert.All(members, member => Assert.InRange(member.Owned.Count(id => id.Topic == topic), share, share + 1));
                }
                int copies = members.Sum(member => member.Orders.Standby.Except(member.Numbers).Count());
                Assert.Equal(members.Count > 1 ? seed % 2 * counts["wide"] : 0, copies);
            }
        }
    }

    [Fact]
    public void A_newer_topology_gets_no_topic_of_a_number_that_an_older_one_still_runs()
    {
        Member older = new("older", ["in"], 0) { Owned = [new("in", 0), new("in", 1)] }, newer = new("newer", ["in", "added"], 0);

        Assert.Equal(1, Rebalance([older, newer], new() { ["in"] = 2, ["added"] = 2 }));

        Assert.Empty(newer.Owned);
    }

    [Fact]
    public void After_a_restart_of_all_each_task_returns_to_its_files()
    {
        Member one = new("one", ["in"], 0), two = new("two", ["in"], 0);
        one.Assignor.Report = new MemberReport(null, 0, new() { [1] = 50, [0] = 10 }, []);
        two.Assignor.Report = new MemberReport(null, 0, new() { [0] = 50 }, []);

        Rebalance([one, two], new() { ["in"] = 2 });

        Assert.Equal((1, 0), (one.Numbers.Single(), two.Numbers.Single()));
    }

    /// <summary>Runs one generation, after which all copies catch up. Returns how many partition numbers were revoked.</summary>
    private static int Rebalance(List<Member> members, Dictionary<string, int> counts)
    {
        var results = members[0].Assignor.Assign(
            [.. members.Select(member => new AssignorMember(member.Id, member.Topics, member.Owned, member.Assignor.GetUserData()))],
            counts);
        Assert.Distinct(members.SelectMany(member => member.Numbers.Union(results[member.Id].Partitions.Select(id => id.Partition))));
        int revoked = 0;
        foreach (Member member in members)
        {
            int[] before = member.Numbers;
            member.Assignor.OnAssignment(results[member.Id]);
            member.Owned = results[member.Id].Partitions;
            revoked += before.Except(member.Numbers).Count();
            int[] copies = [.. member.Orders.Active, .. member.Orders.Standby];
            var positions = copies.Union(before).ToDictionary(number => number, _ => 1_000_000L);
            member.Assignor.Report = member.Assignor.Report with { Positions = positions, CaughtUp = copies };
        }
        return revoked;
    }

    private sealed record Member(string Id, string[] Topics, int Standbys)
    {
        public StreamsAssignor Assignor { get; } = new(TimeProvider.System) { Report = new MemberReport(Id, Standbys, [], []) };

        public IReadOnlyList<TopicPartition> Owned { get; set; } = [];

        public int[] Numbers => [.. Owned.Select(id => id.Partition).Distinct()];

        public MemberOrders Orders => Assignor.Orders!;
    }
}
