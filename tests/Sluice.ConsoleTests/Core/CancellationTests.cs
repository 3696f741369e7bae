using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Core;

/// <summary>A call that nobody waits for must give up its place, whatever it is waiting for itself.</summary>
public sealed class CancellationTests : IAsyncLifetime
{
    private readonly TaskCompletionSource _registryAsked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private DirectCalls _calls = null!;

    public async ValueTask InitializeAsync()
    {
        _calls = await DirectCalls.StartAsync();
        _calls.Options.Registry = new()
        {
            Url = "http://registry.invalid", CreateHandler = () => new SilentRegistry(_registryAsked), Timeout = TestConsole.Patience,
        };
    }

    public ValueTask DisposeAsync() => _calls.DisposeAsync();

    /// <summary>The cluster would refuse the questions about ACLs and the missing topic, so another exception would show them.</summary>
    [Fact]
    public async Task A_cancelled_call_asks_nothing_and_writes_nothing()
    {
        await _calls.Stop.CancelAsync();
        _calls.Routes.Get("ready", MessagesJson.Default.Boolean, static _ => Task.FromResult(true));
        using Stream endless = new Pipe().Reader.AsStream();
        Call upload = _calls.CreateCall();
        upload.Body = endless;
        Func<Task>[] calls =
        [
            () => _calls.RunAsync("GET", "acls/check?principal=User:ann&type=Topic&name=t&operation=Read"),
            () => _calls.RunAsync("GET", "topics/missing/writing"),
            () => _calls.RunAsync("DELETE", "topics/missing?preview=true"),
            () => _calls.RunAsync("DELETE", "topics/missing?preview=true&topicId=old"),
            () => _calls.RunAsync("GET", "ready"),
            () => Writing.FindSchemaTopicAsync(_calls.CreateCall()),
            upload.ReceiveAsync,
        ];

        await Assert.AllAsync(calls, static call => Assert.ThrowsAnyAsync<OperationCanceledException>(call));
    }

    [Fact]
    public async Task A_change_of_a_setting_stops_waiting_for_the_present_value()
    {
        FaultGate gate = _calls.Cluster.Faults.On(ApiKey.DescribeConfigs).Times(int.MaxValue).Hold();

        await AssertStopsAsync(_calls.RunAsync("PUT", "settings?topic=t", new { name = "retention.ms", value = "-1" }), gate.Entered);
        gate.Release();
    }

    [Fact]
    public Task A_draft_stops_waiting_for_its_schema() => AssertStopsAsync(
        DraftField.FindEncoderAsync(_calls.CreateCall(), new("{}", "schema"), MessageComponentType.Value), _registryAsked.Task);

    [Fact]
    public Task A_page_that_is_cancelled_does_not_blame_the_registry() =>
        AssertStopsAsync(_calls.RunAsync("GET", "schemas"), _registryAsked.Task);

    [Fact]
    public async Task A_page_names_the_registry_if_that_stays_silent()
    {
        Task<JsonNode?> page = _calls.OutwaitAsync(_calls.RunAsync("GET", "schemas"), _registryAsked.Task);

        Assert.Equal(
            new Problem(504, "The schema registry has not responded in time. Check that it runs, and try again."),
            Problem.OfExpected(await Assert.ThrowsAsync<ProblemException>(() => page)));
    }

    private async Task AssertStopsAsync(Task call, Task isWaiting)
    {
        Assert.Same(isWaiting, await Task.WhenAny(isWaiting, call));
        await _calls.Stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    private sealed class SilentRegistry(TaskCompletionSource asked) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            asked.TrySetResult();
            return new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
        }
    }
}
