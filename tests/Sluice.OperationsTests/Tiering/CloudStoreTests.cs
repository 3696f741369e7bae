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
    internal async Task Closing_ends_an_upload(StoreKind kind)
    {
        CloudStore store = Open(kind, SluiceProgram.Patience);
        Task upload = Task.Run(() => store.Write("a", new MemoryStream([1])), CancellationToken.None);
        using TcpClient connection = await _server.AcceptTcpClientAsync(CancellationToken.None);

        store.Dispose();

        Assert.EndsWith("The store is closed.", (await Assert.ThrowsAsync<IOException>(() => upload)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(StoreKind.S3, 200), InlineData(StoreKind.S3, 404), InlineData(StoreKind.Azure, 200), InlineData(StoreKind.Azure, 404)]
    internal void The_page_of_a_proxy_is_neither_a_listing_nor_an_object_nor_its_absence(StoreKind kind, int status)
    {
        using CloudStore store = Open(kind, SluiceProgram.Patience);
        _ = Task.Run(() => RespondAsync(status), CancellationToken.None);

        Assert.Throws<IOException>(() => store.List("a/"));
        Assert.Throws<IOException>(() => store.Read("a/b", 5, new byte[3]));
    }

    [Theory, InlineData(StoreKind.S3, 200), InlineData(StoreKind.S3, 404), InlineData(StoreKind.Azure, 404)]
    internal void A_library_gets_only_whole_listings_and_errors_and_none_that_is_too_large(StoreKind kind, int status)
    {
        using CloudStore store = Open(kind, SluiceProgram.Patience);
        _ = Task.Run(() => RespondAsync(status, missingBytes: WholeResponses.MaxBytes), CancellationToken.None);

        var failure = Assert.Throws<IOException>(() => status == 200 ? store.List("a/").Count : store.Read("a/b", 5, new byte[3]));

        Assert.Contains($"{WholeResponses.MaxBytes}", failure.Message, StringComparison.Ordinal);
        Assert.Contains("buffer", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_listing_ends_when_a_page_comes_again()
    {
        const string page =
            "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>a</NextContinuationToken></ListBucketResult>";
        using CloudStore store = Open(StoreKind.S3, SluiceProgram.Patience);
        _ = Task.Run(() => RespondAsync(200, page), CancellationToken.None);

        Assert.Contains("the same page", Assert.Throws<IOException>(() => store.List("a/")).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(StoreKind.S3), InlineData(StoreKind.Azure)]
    internal void A_server_without_TLS_is_explained(StoreKind kind)
    {
        using CloudStore store = Open(kind, SluiceProgram.Patience, "https");
        _ = Task.Run(RefuseAsync, CancellationToken.None);

        Assert.Contains("uses https", Assert.Throws<IOException>(() => store.List("a/")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(201, "", true)]
    [InlineData(409, "BlobAlreadyExists", false)]
    [InlineData(403, "AuthorizationFailure", null)]
    public async Task Azure_is_asked_to_create_only_a_blob_that_does_not_exist(int status, string code, bool? isCreated)
    {
        using CloudStore store = Open(StoreKind.Azure, SluiceProgram.Patience);
        Task<bool> creation = Task.Run(() => store.TryCreate("a", new MemoryStream([1])), CancellationToken.None);
        Task<TcpClient> accepted = _server.AcceptTcpClientAsync(CancellationToken.None).AsTask();
        Assert.Same(accepted, await Task.WhenAny(accepted, creation));
        using TcpClient connection = await accepted;
        using var request = new StreamReader(connection.GetStream());
        List<string> headers = [];
        while (await request.ReadLineAsync(CancellationToken.None) is { Length: > 0 } header) headers.Add(header);

        string response = $"HTTP/1.1 {status} X\r\nConnection: close\r\nx-ms-error-code: {code}\r\nContent-Length: 0\r\n\r\n";
        await request.BaseStream.WriteAsync(Encoding.ASCII.GetBytes(response), CancellationToken.None);

        Assert.Contains("If-None-Match: *", headers);
        if (isCreated is null) Assert.Equal(status, CloudFaults.FindStatus(await Assert.ThrowsAsync<IOException>(() => creation)));
        else Assert.Equal(isCreated, await creation);
    }

    private async Task RefuseAsync()
    {
        while (true)
        {
            using Socket connection = await _server.AcceptSocketAsync();
            await connection.ReceiveAsync(new byte[16 << 10]);
            await connection.SendAsync("HTTP/1.1 400 X\r\n\r\n"u8.ToArray());
        }
    }

    private async Task RespondAsync(int status, string body = "<html></html>", int missingBytes = 0)
    {
        int length = body.Length + missingBytes;
        byte[] response = Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}");
        while (true)
        {
            using TcpClient connection = await _server.AcceptTcpClientAsync();
            using var request = new StreamReader(connection.GetStream());
            while (await request.ReadLineAsync() is { Length: > 0 }) continue;
            await request.BaseStream.WriteAsync(response);
        }
    }

    private CloudStore Open(StoreKind kind, TimeSpan patience, string scheme = "http")
    {
        var endpoint = new Uri($"{scheme}://{_server.LocalEndpoint}/account");
        var address = new StoreAddress(kind, "bucket") { Account = "account", Endpoint = endpoint, KeyId = "id", Secret = "c2VjcmV0" };
        return new CloudStore(address) { Timeout = patience };
    }
}
