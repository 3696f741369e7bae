using System.Net.Http.Json;
using Samples;
using Sluice.IntegrationTests;
using Xunit;

namespace Sluice.SampleTests;

/// <summary>Runs each sample as its README says, with its own broker and SQLite.</summary>
public sealed class SampleTests
{
    private const int Requests = 300;

    [Theory]
    [InlineData("CouponRace")]
    [InlineData("Ranking")]
    [InlineData("EventSourcing")]
    public async Task A_sample_keeps_its_promises_when_its_broker_is_killed_and_leaves_no_broker_behind(string name)
    {
        using var data = new TemporaryDirectory();
        using var limit = new CancellationTokenSource(Eventually.Patience);
        await using Child sample = Child.OfSample(name, "--data", data.Path, "--urls", "http://127.0.0.1:0");
        await sample.StartAsync();
        var server = new Uri(sample.FindAfter("Now listening on: "));
        using var http = new HttpClient { BaseAddress = server, Timeout = Eventually.Patience };
        Workload workload = Workload.Of(name);

        await workload.PrepareAsync(server);
        await workload.SendAsync(server, 0, Requests, limit.Token);
        int before = workload.Accepted.Count;
        (await http.DeleteAsync("/sample/broker")).EnsureSuccessStatusCode();
        await workload.SendAsync(server, Requests, Requests, limit.Token);

        Assert.InRange(before, 1, workload.Accepted.Count - 1);
        await Eventually.GetAsync(() => workload.JudgeAsync(new Evidence(sample.FindAfter("Sluice runs on "), data.Path), server));
        Verdict verdict = (await http.GetFromJsonAsync<Verdict>("/sample/check"))!;
        Assert.True(verdict.Holds, verdict.Text);
        foreach (string path in (string[])["/", "/sample.js", "/sample.css", "/sample/state"])
            Assert.NotEmpty(await http.GetStringAsync(path));
        Assert.True((await http.GetAsync("/")).Headers.CacheControl?.NoStore, "A browser would show this page for the next sample.");
        await sample.KillAsync();
    }
}
