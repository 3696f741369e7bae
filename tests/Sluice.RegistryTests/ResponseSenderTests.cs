using System.IO.Pipelines;
using Sluice.Registry;
using Xunit;

namespace Sluice.RegistryTests;

public sealed class ResponseSenderTests
{
    [Fact]
    public async Task A_list_that_nobody_reads_keeps_out_other_lists_but_no_schemas()
    {
        var sender = new ResponseSender();
        var unread = new Pipe();
        byte[] list = new byte[20 << 20];
        Task<int> stalled = SendAsync(list, unread.Writer.AsStream());
        using var received = new MemoryStream();

        Assert.Equal((429, 200), (await SendAsync(list, Stream.Null), await SendAsync(new byte[900_000], received)));
        Assert.Equal(900_000, received.Length);
        await unread.Reader.CompleteAsync();
        Assert.Equal((200, 200), (await stalled, await SendAsync(list, Stream.Null)));

        async Task<int> SendAsync(byte[] body, Stream client)
        {
            int status = 0;
            await sender.SendAsync(new RegistryResponse(200, "application/json", body), response =>
            {
                status = response.Status;
                return client;
            });
            return status;
        }
    }
}
