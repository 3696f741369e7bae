using Sluice.Base;
using Sluice.Metadata.Voters;
using Xunit;

namespace Sluice.PureTests.Metadata.Voters;

/// <summary>
/// Nodes are written as their racks, in the order of their ids: upper case votes, and <c>X</c> has no rack. A mark behind a node says that
/// it is unfit (<c>~</c>), away (<c>?</c>), leaving (<c>-</c>), dead (<c>!</c>), has a new disk (<c>*</c>), or was refused (<c>^</c>).
/// </summary>
public sealed class VoterRuleTests
{
    [Theory]
    [InlineData("x", "1")]
    [InlineData("x x", "1 2")]
    [InlineData("x x x x", "1 2 3")]
    [InlineData("x x x x x x", "1 2 3 4 5")]
    [InlineData("a a b c", "1 3 4")]
    [InlineData("a a a b b b c c c", "1 2 4 5 7")]
    [InlineData("a a a a b c", "1 5 6")]
    [InlineData("a a a a b b", "1 2 3 5 6")]
    [InlineData("a a a a a a", "1 2 3 4 5")]
    public void The_first_voters_are_three_or_five_and_spread(string nodes, string voters) =>
        Assert.Equal(voters, string.Join(' ', VoterRule.ChooseFirst(Parse(nodes).Select(static node => (node.Id, node.Rack)))));

    [Theory]
    [InlineData("A b", "")] // two voters would survive less than one
    [InlineData("A b c", "+2 +3")]
    [InlineData("A B C a", "")]
    [InlineData("A B C a b c", "+4 +5")]
    [InlineData("A B C a a", "")] // five would have three in one rack
    [InlineData("A A A b c", "+4 -3 +5 -2")]
    [InlineData("A A A B B c c c", "+6 -3")]
    [InlineData("A A A B C", "-3 -2")]
    [InlineData("A A A A A b b", "+6 -5 +7 -4")]
    [InlineData("A A B B C d", "")] // it survives each rack already
    [InlineData("X X X X", "-4")]
    public void The_voters_follow_the_machines(string nodes, string steps) => Assert.Equal(steps, Play(nodes));

    [Theory]
    [InlineData("A B C? c", "")]
    [InlineData("A? A? B B C c b", "")]
    [InlineData("A B C~ c", "")]
    [InlineData("A B C!", "")]
    [InlineData("A B C! a c", "+5 -3")]
    [InlineData("A B C! a", "+4 -3")]
    [InlineData("A A B B C!", "-5 -4")]
    [InlineData("A! A! B B C c", "-2 -1")]
    [InlineData("A B C* c", "-3 +4")]
    [InlineData("A B C- c", "+4 -3")]
    [InlineData("A B C-", "")]
    [InlineData("A- b", "+2")]
    [InlineData("A A A B? C", "")] // fewer voters would survive less while one is away
    public void A_voter_is_replaced_only_if_it_is_gone_for_good(string nodes, string steps) => Assert.Equal(steps, Play(nodes));

    [Fact]
    public void Only_a_fit_node_gets_a_vote() => Assert.Equal("", Play("A B C! c~ c? c- c!"));

    [Fact]
    public void An_addition_that_has_failed_is_tried_before_the_others() => Assert.Equal("+5 +4", Play("A B C a b^"));

    [Fact]
    public void The_active_controller_keeps_its_vote_if_there_is_a_choice()
    {
        VoterCandidate[] nodes = [.. Parse("A B C C").Select(static node => node with { IsLeader = node.Id == 4 })];

        Assert.Equal(3, VoterRule.FindNextStep(nodes)!.NodeId);
    }

    [Fact]
    public void The_steps_always_end_and_none_lowers_what_the_quorum_survives_during_a_failure()
    {
        var random = new Prng(1, "voters");
        for (int round = 0; round < 3000; round++)
        {
            VoterCandidate[] nodes = Draw(random);
            if (CountSpare(nodes) < 0) continue;
            HashSet<int> changed = [];
            while (VoterRule.FindNextStep(nodes) is { } step)
            {
                Assert.True(changed.Add(step.NodeId), $"{step} undoes an earlier one in round {round}");
                VoterCandidate[] next = Take(nodes, step);
                int least = nodes.All(static node => !node.IsVoter || node.IsRunning) ? Math.Min(1, CountSpare(nodes)) : CountSpare(nodes);
                Assert.True(CountSpare(next) >= least, $"{step} weakens the quorum in round {round}");
                nodes = next;
            }
            VoterCandidate[] voters = [.. nodes.Where(static node => node.IsVoter)];
            int racks = nodes.Where(static node => node.Condition == VoterCondition.Fit).DistinctBy(static node => node.Rack).Count();
            if (racks < 3 || !Array.TrueForAll(voters, static voter => voter.IsRunning)) continue;
            Assert.True(voters.Length is 3 or 5, $"{voters.Length} voters in round {round}");
            Assert.All(voters.CountBy(static voter => voter.Rack!), rack => Assert.True(2 * rack.Value < voters.Length, $"round {round}"));
        }
    }

    private static VoterCandidate[] Draw(Prng random)
    {
        int racks = 1 + random.NextInt(4);
        return
        [
            .. from id in Enumerable.Range(1, 1 + random.NextInt(9))
               let condition = random.NextInt(3) > 0 ? VoterCondition.Fit : (VoterCondition)random.NextInt((int)VoterCondition.Dead + 1)
               select new VoterCandidate(id, $"{random.NextInt(racks)}", IsVoter: random.NextInt(2) == 0, condition),
        ];
    }

    /// <summary>Returns how many more voters may fail.</summary>
    private static int CountSpare(VoterCandidate[] nodes) =>
        nodes.Count(static node => node.IsVoter && node.IsRunning) - (nodes.Count(static node => node.IsVoter) / 2) - 1;

    private static string Play(string text)
    {
        VoterCandidate[] nodes = Parse(text);
        List<string> steps = [];
        while (steps.Count < 10 && VoterRule.FindNextStep(nodes) is { } step)
        {
            steps.Add($"{(step.IsAddition ? '+' : '-')}{step.NodeId}");
            nodes = Take(nodes, step);
        }
        return string.Join(' ', steps);
    }

    private static VoterCandidate[] Take(VoterCandidate[] nodes, VoterStep step) =>
        Array.ConvertAll(nodes, node => node.Id == step.NodeId ? node with { IsVoter = step.IsAddition } : node);

    private static VoterCandidate[] Parse(string text) =>
    [
        .. text.Split(' ').Select(static (word, index) => new VoterCandidate(
            index + 1, word[0] is 'x' or 'X' ? null : word[..1].ToUpperInvariant(), IsVoter: char.IsUpper(word[0]),
            (VoterCondition)("~?-!*".IndexOf(word[^1], StringComparison.Ordinal) + 1))
        {
            WasRefused = word[^1] == '^',
        }),
    ];
}
