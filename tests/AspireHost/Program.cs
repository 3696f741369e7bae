// An AppHost that checks itself. The program sluice must be on the PATH. With arguments, this is the client that the AppHost starts.
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice;
using Xunit;

if (args is ["client", string expected])
{
    HostApplicationBuilder builder = Host.CreateApplicationBuilder();
    builder.AddSluice();
    using IHost host = builder.Build();
    var written = await host.Services.GetRequiredService<KafkaClient>().ProduceAsync("greetings", "Hello!");
    Assert.Equal(expected, $"{written.Offset}");
    return;
}

DirectoryInfo data = Directory.CreateTempSubdirectory("sluice aspire ");
try
{
    await RunAsync(null, offset: 0);
    await RunAsync(data.FullName, offset: 0);
    await RunAsync(data.FullName, offset: 1, awaitsEnd: true); // its files are deleted next
}
finally
{
    data.Delete(recursive: true);
}

static async Task RunAsync(string? directory, int offset, bool awaitsEnd = false)
{
    using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
    var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
    builder.Configuration["DcpPublisher:WaitForResourceCleanup"] = $"{awaitsEnd}";
    var kafka = builder.AddSluice("kafka").WithSetting("sluice.console.read.only", "true");
    if (directory is not null) kafka.WithDataDirectory(directory);
    builder.AddExecutable("client", Environment.ProcessPath!, ".", "client", $"{offset}").WithReference(kafka).WaitFor(kafka);
    await using DistributedApplication app = builder.Build();
    await app.StartAsync(patience.Token);

    ResourceEvent broker = await app.ResourceNotifications.WaitForResourceHealthyAsync(
        "kafka", WaitBehavior.StopOnResourceUnavailable, patience.Token);
    ResourceEvent client = await app.ResourceNotifications.WaitForResourceAsync(
        "client", static change => change.Snapshot.ExitCode is not null, patience.Token);
    Assert.Equal(0, client.Snapshot.ExitCode);
    Console.WriteLine($"The client has written offset {offset}.");

    using var http = new HttpClient();
    Assert.Contains("greetings", await http.GetStringAsync(FindLink("Metrics")), StringComparison.Ordinal);
    string session = await http.GetStringAsync(new Uri(FindLink("Console"), "/api/v1/session"));
    Assert.Contains("\"readOnly\":true", session, StringComparison.Ordinal);
    Assert.Equal("[]", await http.GetStringAsync(new Uri(FindLink("Schema registry"), "/subjects")));
    await app.StopAsync(patience.Token);

    Uri FindLink(string text) => new(broker.Snapshot.Urls.Single(url => url.DisplayProperties.DisplayName == text).Url);
}
