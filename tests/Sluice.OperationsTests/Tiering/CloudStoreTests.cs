using System.Net;
using System.Net.Sockets;
using System.Text;
using Sluice.CloudStores;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.OperationsTests.Tiering;

/// <summary>The server is silent, or not what it should be.</summary>
public sealed class CloudStoreTests : IDisposable
{
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public CloudStoreTests() => _server.Start();

    public void Dispose() => _server.Dispose();

    [Fact]
    public void A_call_without_progress_ends()
    {
        using CloudStore store = Open(StoreKind.S3, TimeSpan.FromMilliseconds(100));
        Assert.Equal(
            "Cannot list s3://bucket/a/: The server has not responded for 0.1 s.",
            Assert.Throws<IOException>(() => store.List("a/")).Message);
    }

    [Theory, InlineData(StoreKind.S3), InlineData(StoreKind.Azure)]
    public async Task Closing_ends_an_upload(StoreKind kind)
    {
        CloudStore store = Open(kind, SluiceProgram.Patience);
        Task upload = Task.Run(() => store.Write("a", new MemoryStream([1])), CancellationToken.None);
        using TcpClient connection = await _server.AcceptTcpClientAsync(CancellationToken.None);

        store.Dispose();

        Assert.EndsWith("The store is closed.", (await Assert.ThrowsAsync<IOException>(() => upload)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(StoreKind.S3, 200), InlineData(StoreKind.S3, 404), InlineData(StoreKind.Azure, 200), InlineData(StoreKind.Azure, 404)]
    public void The_page_of_a_proxy_is_neither_a_listing_nor_an_object_nor_its_absence(StoreKind kind, int status)
    {
        using CloudStore store = Open(kind, SluiceProgram.Patience);
        _ = Task.Run(() => RespondAsync(status), CancellationToken.None);

        Assert.Throws<IOException>(() => store.List("a/"));
        Assert.Throws<IOException>(() => store.Read("a/b", 5, new byte[3]));
    }

    private async Task RespondAsync(int status)
    {
        byte[] response = Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: 13\r\n\r\n<html></html>");
        while (true)
        {
            using TcpClient connection = await _server.AcceptTcpClientAsync();
            using var request = new StreamReader(connection.GetStream());
            while (await request.ReadLineAsync() is { Length: > 0 }) continue;
            await request.BaseStream.WriteAsync(response);
        }
    }

    private CloudStore Open(StoreKind kind, TimeSpan patience)
    {
        var endpoint = new Uri($"http://{_server.LocalEndpoint}/account");
        var address = new StoreAddress(kind, "bucket") { Account = "account", Endpoint = endpoint, KeyId = "id", Secret = "c2VjcmV0" };
        return new CloudStore(address) { Patience = patience };
    }
}
