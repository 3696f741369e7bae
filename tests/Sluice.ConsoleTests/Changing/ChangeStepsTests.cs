using System.Net;
using Sluice.ConsoleTests.Core;
using Sluice.Metadata.Balancing;
using Sluice.Operations.Changes;
using Sluice.WebConsole;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Changing;

/// <summary>What happens before and after a change is applied.</summary>
public sealed class ChangeStepsTests : IAsyncLifetime
{
    private static readonly Error Refusal = new(ErrorCode.PolicyViolation, "SLU1", "No.");
    private DirectCalls _calls = null!;

    public async ValueTask InitializeAsync() => _calls = await DirectCalls.StartAsync();

    public ValueTask DisposeAsync() => _calls.DisposeAsync();

    [Fact]
    public async Task Refused_acls_and_moves_are_named_in_the_words_of_their_screens()
    {
        Acl read = new("User:ann", AclOperation.Read, AclResourceType.Topic, "t"), other = read with { ResourceName = "u" };
        TopicPartition first = new("t", 0), second = new("t", 1);
        IAdminClient admin = Stub.Of<IAdminClient>((call, _) => call switch
        {
            nameof(IAdminClient.CreateAclsAsync) => Stub.List<AdminResult<Acl>>(new AdminResult<Acl>(read), new(other, Refusal)),
            nameof(IAdminClient.DeleteAclsAsync) => Stub.List(new AdminResult<AclFilter, IReadOnlyList<Acl>>(new(), null, Refusal)),
            _ => Stub.List<AdminResult<TopicPartition>>(new AdminResult<TopicPartition>(first), new(second, Refusal)),
        });
        var context = new ChangeContext(admin, Assert.Fail, CancellationToken.None);
        DirectoryMove[] moves = [new(7, first, "/a", "/b", 0), new(7, second, "/a", "/b", 0)];

        Assert.Equal(
            "1 of 2 ACLs were added: read for User:ann on the topic \"t\". This has failed for read for User:ann on the topic \"u\". No.",
            await FinishAsync("POST", "acls", new AclCreation(context, [read, other])));
        Assert.Contains("No.", await FinishAsync("DELETE", "acls", new AclDeletion(context, [read])));
        Assert.Equal(
            "1 of 2 moves have begun: t-0 on broker 7. This has failed for t-1 on broker 7. No.",
            await FinishAsync("POST", "balance/directories", new DirectoryChange(context, moves, static move => move.To)));
        Assert.Equal(
            "1 of 2 moves have begun: t-0. This has failed for t-1. No.",
            await FinishAsync("POST", "balance/moves", new ReplicaReassignment(context, [])));

        async Task<string?> FinishAsync(string method, string path, IChange change)
        {
            await change.ApplyAsync();
            Routes.ChangeSteps steps = _calls.Routes.Find(method, path.Split('/')).Change!;
            return Problem.OfExpected(await Assert.ThrowsAnyAsync<Exception>(() => steps.FinishAsync(_calls.CreateCall(), change)))?.Detail;
        }
    }

    [Fact]
    public async Task The_next_look_after_a_trim_or_an_election_has_a_new_snapshot()
    {
        ClusterSnapshot before = await _calls.User.Watch.GetAsync(CancellationToken.None);
        var trim = new { topicId = $"{before.Topics["t"].Description.Id}", before = new Dictionary<int, long> { [0] = 0 } };

        foreach ((string path, object? body) in ((string, object?)[])[("topics/t/deletions", trim), ("balance/leaders", null)])
        {
            Assert.Null(await _calls.RunAsync("POST", path, body));
            Assert.NotSame(before, before = await _calls.User.Watch.GetAsync(CancellationToken.None));
        }
    }

    [Fact]
    public async Task A_wrong_request_is_refused_before_the_cluster_gets_it()
    {
        var trim = new { topicId = "old", before = new Dictionary<int, long> { [0] = 1, [1] = -1 } };

        Assert.StartsWith("Name the id of the topic", await RefuseAsync("POST", "topics/t/deletions", trim));
        Assert.Equal(NewTopic.FindNameProblem("a b"), await RefuseAsync("POST", "topics", new { name = "a b" }));
        Assert.Equal(
            $"The argument started must be a whole number from 0 to {long.MaxValue}.",
            await RefuseAsync("DELETE", "transactions?id=billing&started=-1", null));

        async Task<string> RefuseAsync(string method, string path, object? body) =>
            (await Assert.ThrowsAsync<ProblemException>(() => _calls.RunAsync(method, path, body))).Message;
    }

    /// <summary>A console without memory to spare still grants 64 KiB.</summary>
    [Fact]
    public async Task Messages_need_twice_the_memory_of_their_keys_and_values()
    {
        _calls.Options.Memory = new ConsoleMemory(0);
        (int? Key, int? Value, bool Fits)[] drafts = [(128, 128, true), (128, 129, false), (null, 256, true), (256, null, true)];

        foreach ((int? key, int? value, bool fits) in drafts)
        {
            var draft = new { key = Fill(key), value = Fill(value), tombstone = value is null, count = 128 };
            Exception? failure = await Record.ExceptionAsync(() => _calls.RunAsync("POST", "topics/t/messages?preview=true", draft));
            Assert.Equal(fits ? null : ConsoleMemory.Advice, failure?.Message);
        }

        static object? Fill(int? bytes) => bytes is null ? null : new { text = new string('x', bytes.Value) };
    }

    [Fact]
    public async Task A_change_gives_its_memory_back_and_is_logged_with_the_usual_form_of_its_address()
    {
        var log = new Probes();
        (_calls.Options.Log, _calls.Options.Memory) = (log, new ConsoleMemory(3L << 40));
        _calls.Routes.Change("PUT", "large", static call =>
        {
            call.Hold(2L << 40);
            return Task.FromResult(new AclCreation(call.Changing, []));
        });

        foreach ((string address, string logged) in ((string, string)[])[("::ffff:127.0.0.2", "127.0.0.2"), ("::1", "::1")])
        {
            _calls.Address = IPAddress.Parse(address);
            Assert.Null(await _calls.RunAsync("PUT", "large"));
            Assert.Contains($" at {logged} asked for ", log.Lines.Last());
        }
    }
}
