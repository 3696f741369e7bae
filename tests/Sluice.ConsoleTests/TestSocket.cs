using System.Buffers;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;

namespace Sluice.ConsoleTests;

/// <summary>A tab's side of the socket.</summary>
internal sealed class TestSocket(ClientWebSocket socket) : IDisposable
{
    public Task SendAsync(object message) =>
        socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(message), WebSocketMessageType.Text, true, CancellationToken.None);

    /// <summary>Returns the data of the next message, and asks for another.</summary>
    public async Task<JsonNode> NextAsync()
    {
        JsonNode message = await ReceiveAsync();
        Assert.True((string?)message["type"] == "data", message.ToString());
        await SendAsync(new { type = "credit", id = (long)message["id"]!, credit = 1 });
        return message["data"]!;
    }

    /// <summary>Returns the whole next message.</summary>
    public async Task<JsonNode> ReceiveAsync()
    {
        using var patience = new CancellationTokenSource(TestConsole.Patience);
        var bytes = new ArrayBufferWriter<byte>();
        while (true)
        {
            ValueWebSocketReceiveResult part = await socket.ReceiveAsync(bytes.GetMemory(4096), patience.Token);
            bytes.Advance(part.Count);
            if (part.EndOfMessage) return JsonNode.Parse(bytes.WrittenSpan)!;
        }
    }

    public void Dispose() => socket.Dispose();
}
