using System.Net.Http.Json;
using Samples;
using Xunit;

namespace Sluice.SampleTests;

/// <summary>Runs each sample as its README says, with its own broker and SQLite.</summary>
[Trait("Category", "Slow")]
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
        using Child sample = Child.OfSample(name, "--data", data.Path, "--urls", "http://127.0.0.1:0");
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

    [Fact]
    public async Task The_check_of_the_ranking_says_which_place_and_which_records_differ()
    {
        using var data = new TemporaryDirectory();
        using Child sample = Child.OfSample("Ranking", "--data", data.Path, "--urls", "http://127.0.0.1:0");
        await sample.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(sample.FindAfter("Now listening on: ")), Timeout = Eventually.Patience };
        await using var kafka = new KafkaClient(sample.FindAfter("Sluice runs on "));
        var order = new { product = "Teapot", quantity = 1, completedAt = DateTimeOffset.UtcNow };
        DeliveryResult sent = await kafka.ProduceAsync("completed-orders", "1", order);
        await Eventually.GetAsync(async () =>
        {
            Assert.Contains("Teapot", await http.GetStringAsync("/ranking"), StringComparison.Ordinal);
            return true;
        });

        Assert.Single(await kafka.Admin.DeleteRecordsAsync([new("completed-orders", sent.Partition, 1)])).EnsureSuccess();

        Verdict verdict = (await http.GetFromJsonAsync<Verdict>("/sample/check"))!;
        Assert.False(verdict.Holds);
        Assert.Matches(@"place 1 is Teapot with \d+ points, but the log gives nothing", verdict.Text);
        Assert.Matches($"partition {sent.Partition}, the tally has 1 of the offsets 0 to 0, and the log has none", verdict.Text);
    }
}
