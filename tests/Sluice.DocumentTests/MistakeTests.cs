using System.Net;
using System.Net.Sockets;
using Xunit;
using Xunit.Sdk;

namespace Sluice.DocumentTests;

/// <summary>Pages that are wrong don't pass.</summary>
[Trait("Category", "Slow")]
public sealed class MistakeTests
{
    [Theory]
    [InlineData("```sh\nfalse | cat\ntrue\n```", "(2): This has ended with 1")]
    [InlineData("```sh\nsluice nonsense\ntrue\n```", "(2): This has ended with 2")]
    [InlineData("```sh\ndotnet new web -o a\ndotnet add package Sluice.Nothing\ntrue\n```", "(2): This has ended")]
    [InlineData("```sh fails\ntrue\n```", "(2): This has ended with 0")]
    [InlineData("<!-- sh: false -->", "(1): This has ended with 1")]
    [InlineData("```sh\necho 10\n```\n```text\n1\n```", "(5): This wasn't printed")]
    [InlineData("```sh\nseq 2\n```\n```text\n2\n1\n```", "(5): This wasn't printed")]
    [InlineData("```sh\nseq 2\n```\n```text exact\n1\n```", "(5): This wasn't printed")]
    [InlineData("```sh\nseq 2\n```\n```text unordered\n1\n1\n```", "(5): This wasn't printed")]
    [InlineData("```sh background=a\necho 1\n```\n```text\n1\n```\n```text from=a\n1\n```", "(8): This wasn't printed")]
    [InlineData("```sh background=a\ntrue\n```", "(2): The page shows no output")]
    [InlineData("```json file=a.json\n{}\n```", "(2): Nothing uses this")]
    [InlineData("```csharp\nreturn 3;\n```", "(2): This has ended with 3")]
    [InlineData("```csharp\nclass A { [Xunit.Fact] public void B() => Environment.Exit(4); }\n```", "(2): This has ended with 4")]
    [InlineData("```csharp\nint one = args.Length;\n```\n```csharp continues\nreturn one + two;\n```", "(5,14): error CS0103")]
    public async Task A_mistake_is_reported_with_its_line(string text, string report)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The pages are written for bash.");
        var failure = await Assert.ThrowsAsync<FailException>(() => PageRun.RunAsync(new Page("page.md", text), TimeSpan.FromMinutes(10)));
        Assert.StartsWith($"page.md{report}", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("other")]
    [InlineData(Shell.Foreground)]
    public async Task A_program_that_hangs_ends_with_its_page(string terminal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The pages are written for bash.");
        using var giveUp = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Socket connection;
        using (var shell = new Shell(brokerPort: 1, webPort: 2))
        {
            _ = shell.RunAsync(terminal, $"nohup cat </dev/tcp/127.0.0.1/{((IPEndPoint)listener.LocalEndpoint).Port}", giveUp.Token);
            connection = await listener.AcceptSocketAsync(giveUp.Token);
        }
        using (connection) Assert.Equal(0, await connection.ReceiveAsync(new byte[1], giveUp.Token));
    }

    [Theory]
    [InlineData("```cs\n```")]
    [InlineData("```json\n{}\n```")]
    [InlineData("```sh skip\ntrue\n```")]
    [InlineData("* A list\n  ```sh\n  true\n  ```")]
    [InlineData("Type:\n\n    true")]
    public void A_block_that_nobody_would_run_is_reported(string text) =>
        Assert.Single(new Page("docs/start/page.md", text).FindUncheckedCode());
}
