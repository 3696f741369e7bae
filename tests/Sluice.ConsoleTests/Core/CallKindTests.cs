using System.Collections.Concurrent;
using System.Text.Json;
using Sluice.ConsoleTests.Changing;
using Sluice.Operations.Changes;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests.Core;

public sealed class CallKindTests
{
    private readonly ConcurrentDictionary<string, Call> _begun = [];

    [Fact]
    public async Task Only_a_page_is_impatient_and_a_change_outlives_its_tab_but_not_its_session()
    {
        await using TestConsole console =
            await TestConsole.StartAsync(console: options => (options.Password, options.Map) = (Probes.Password, Map));
        await console.LogInAsync("admin", Probes.Password);
        using var tab = new CancellationTokenSource();
        (string Method, string Path)[] kinds = [("DELETE", "change"), ("GET", "page"), ("GET", "file")];
        Task[] calls = [.. kinds.Select(kind => console.TryAsync(PageCalls.Decide(kind.Method, kind.Path), tab.Token))];
        await Until.TrueAsync(() => _begun.Count == 3);
        Assert.Equal([false, true, false], kinds.Select(kind => _begun[kind.Path].OnlyReads));

        await tab.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(calls));
        await Until.TrueAsync(() => HasEnded("page") || HasEnded("change"));
        Assert.False(HasEnded("change"));

        await console.SendAsync("DELETE", "session");
        await Until.TrueAsync(() => HasEnded("change") && HasEnded("file"));
    }

    private bool HasEnded(string kind) => _begun[kind].Cancellation.IsCancellationRequested;

    private void Map(Routes routes)
    {
        routes.Get("page", JsonSerializerOptions.Default.GetTypeInfo<string>(), call => WaitAsync<string>("page", call));
        routes.Download("file", (call, _) => WaitAsync<string>("file", call));
        routes.Change("DELETE", "change", call => WaitAsync<IChange>("change", call));
    }

    private Task<T> WaitAsync<T>(string kind, Call call)
    {
        _begun[kind] = call;
        return new TaskCompletionSource<T>().Task.WaitAsync(call.Cancellation);
    }
}
