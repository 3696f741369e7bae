using Sluice.ConsoleTests.Core;
using Sluice.WebConsole.Changing;
using Xunit;
using static Sluice.ConsoleTests.Changing.PageCalls;

namespace Sluice.ConsoleTests.Changing;

public sealed class OnceTests : IAsyncLifetime
{
    private readonly Probes _probes = new();
    private TestConsole _console = null!;

    public async ValueTask InitializeAsync() => _console = await TestConsole.StartAsync(console: _probes.Attach);

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task A_change_outlives_its_connection_and_the_next_attempt_gets_its_reply()
    {
        using var lost = new CancellationTokenSource();
        Task first = _console.TryAsync(Attempt("1", "PUT", "notes/a", "slow"), lost.Token);
        await Until.TrueAsync(() => !_probes.Waiting.IsEmpty);
        await lost.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        var second = _console.TryAsync(Attempt("1", "PUT", "notes/a", "slow"));
        _probes.Waiting.Single().SetResult("");

        Assert.Equal(204, (await second).Status);
        Assert.Equal(204, (await _console.TryAsync(Attempt("2", "PUT", "notes/a", "new"))).Status);
        Assert.Equal(["slow", "new"], _probes.Notes);
    }

    [Fact]
    public async Task A_change_with_a_warning_is_made_only_while_the_warning_is_on_the_screen()
    {
        string[] warnings = (await _console.SendAsync("PUT", "notes/a?preview=true", "risky")).ListWarnings();
        var refused = await _console.TryAsync(Decide("PUT", "notes/a", "risky", "Another warning."));
        Assert.Equal(409, refused.Status);
        Assert.Equal(["This note is risky."], refused.Body.ListWarnings());
        Assert.Empty(_probes.Notes);

        Assert.Equal(204, (await _console.TryAsync(Decide("PUT", "notes/a", "risky", warnings))).Status);
    }

    [Fact]
    public async Task A_timeout_is_an_unknown_outcome_and_so_is_an_attempt_from_before_the_start()
    {
        var late = await _console.TryAsync(Decide("PUT", "notes/a", "late"));
        Assert.Contains("unknown whether the change was made", (string?)late.Body["detail"]);
        Assert.True((bool?)late.Body["isSettled"]);

        using HttpRequestMessage old = Decide("PUT", "notes/a", "old");
        old.Headers.Add("X-Sluice-Age", "5000");
        Assert.Contains("restarted", (string?)(await _console.TryAsync(old)).Body["detail"]);
        Assert.Equal(["late"], _probes.Notes);
    }

    [Fact]
    public async Task The_log_has_each_attempt_with_its_result()
    {
        string id = new('i', 64);
        await _console.TryAsync(Attempt(id, "PUT", "notes/a", "tea"));
        await _console.TryAsync(Attempt(id, "PUT", "notes/a", "tea"));
        await _console.TryAsync(Attempt($"{id}i", "PUT", "notes/a", "tea"));
        using HttpResponseMessage preview = await _console.Http.SendAsync(Decide("PUT", "notes/a?preview=true", "risky"));
        using HttpResponseMessage refusal = await _console.Http.SendAsync(Decide("PUT", "notes/a", "risky"));

        Assert.Equal(
            [
                "note a: PUT /api/v1/notes/a\", with the result 204.",
                "an attempt that was sent again, and has changed nothing: PUT /api/v1/notes/a\", with the result 204.",
                "PUT /api/v1/notes/a\", with the result 400.",
                "a preview of note a: PUT /api/v1/notes/a?preview=true\", with the result 200.",
                "note a: PUT /api/v1/notes/a\", with the result 409.",
            ],
            _probes.Lines.SelectMany(static line => line.Split("\"anonymous\" at 127.0.0.1 asked for \"")[1..]));
        Assert.Equal("application/json", preview.Content.Headers.ContentType?.MediaType);
        Assert.Equal("application/problem+json", refusal.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Only_changes_of_the_same_path_wait_for_one_another()
    {
        var ledger = new ChangeLedger(_probes);
        var slow = new TaskCompletionSource<ChangeReply>();
        Task first = ledger.RunInTurnAsync("a", () => slow.Task, CancellationToken.None);

        Task second = RunAsync("a"), other = RunAsync("b");
        Assert.Equal((false, true), (second.IsCompleted, other.IsCompleted));
        slow.SetResult(new());
        await Task.WhenAll(first, second);

        Task RunAsync(string path) => ledger.RunInTurnAsync(path, static () => Task.FromResult(new ChangeReply()), CancellationToken.None);
    }

    /// <summary>The pages compute these hashes too.</summary>
    [Fact]
    public void A_warning_has_the_hash_that_Java_gives_a_string() => Assert.Equal("99162322", ChangeTicket.Hash("hello"));

    [Fact]
    public void A_reply_counts_with_its_bytes_or_its_text() =>
        Assert.Equal([0, 3, 4], ((ChangeReply[])[new(), new(new byte[3]), new(Problem: new(409, "No"))]).Select(static one => one.Bytes));

    [Fact]
    public void A_reply_is_only_for_its_user_and_one_that_has_made_room_is_not_taken_for_a_new_change()
    {
        var ledger = new ChangeLedger(_probes);
        var retry = new ChangeTicket("0", TimeSpan.FromSeconds(1), []);
        _probes.Advance(TimeSpan.FromMinutes(1));
        ledger.Remember("ann", retry, new ChangeReply());
        Assert.Equal((204, null), (ledger.Find("ann", retry)?.Status, ledger.Find("bob", retry)?.Status));

        for (int id = 1; id <= ChangeLedger.MaxReplies; id++) ledger.Remember("ann", retry with { Id = $"{id}" }, new ChangeReply());

        Assert.Equal((409, true), (ledger.Find("ann", retry)?.Status, ledger.Find("ann", retry)?.Problem?.IsSettled));
        Assert.Equal(204, ledger.Find("ann", retry with { Id = "1" })?.Status);
        Assert.Null(ledger.Find("ann", retry with { Age = TimeSpan.Zero }));
    }

    [Fact]
    public void Large_replies_make_room_by_their_size_and_each_counts_once()
    {
        var ledger = new ChangeLedger(_probes);
        var half = new ChangeReply(Json: new byte[ChangeLedger.MaxBytes / 2]);
        ChangeTicket[] retries = [.. Enumerable.Range(0, 4).Select(static id => new ChangeTicket($"{id}", TimeSpan.FromSeconds(1), []))];
        _probes.Advance(TimeSpan.FromMinutes(1));

        foreach (int id in (int[])[0, 1, 1]) ledger.Remember("ann", retries[id], half);
        Assert.Equal([200, 200], retries[..2].Select(retry => ledger.Find("ann", retry)?.Status));

        foreach (int id in (int[])[2, 3]) ledger.Remember("ann", retries[id], half);
        Assert.Equal([409, 409, 200, 200], retries.Select(retry => ledger.Find("ann", retry)?.Status));
    }
}
