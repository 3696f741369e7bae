using System.Text;
using System.Text.Json;
using Sluice.WebConsole.Messages;

namespace Sluice.ConsoleTests.Messages;

/// <summary>Writes and reads the topic <c>t</c>.</summary>
internal static class MessageCalls
{
    public static readonly long Start = DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds();

    /// <summary>The clock stands still, so that a slow machine doesn't end a scan early.</summary>
    public static Task<TestConsole> StartAsync(int partitions = 1) =>
        TestConsole.StartAsync(cluster => cluster.Topic("t", partitions), console => console.Time = new StillClock { RunsPauses = true });

    public static ProducerRecord<string, string> Make(string value, long time = 0, int partition = 0, string? key = null) =>
        new("t", key, value) { Partition = partition, Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(Start + time) };

    public static IEnumerable<ProducerRecord<string, string>> Numbers(int count, int partitions = 1, int size = 0) =>
        Enumerable.Range(0, count).Select(n => Make($"{n}".PadRight(size), n, n % partitions));

    public static async Task WriteAsync(
        this TestConsole console, IEnumerable<ProducerRecord<string, string>> records, ProducerConfig? config = null)
    {
        await using IProducer<string, string> producer = console.Kafka.CreateProducer<string, string>(config ?? new() { BatchSize = 4000 });
        await producer.ProduceAllAsync(records);
    }

    public static async Task<MessagePage> ReadPageAsync(this TestConsole console, string query = "") =>
        (await console.GetAsync($"topics/t/messages?{query}")).Deserialize(MessagesJson.Default.MessagePage)!;

    public static async Task<MessagePage> ReadPageAsync(this TestSocket tail) =>
        (await tail.NextAsync()).Deserialize(MessagesJson.Default.MessagePage)!;

    public static async Task<List<Message>> ReadAllAsync(this TestConsole console, string query = "", string? cursor = "")
    {
        List<Message> messages = [];
        while (cursor is not null)
        {
            MessagePage page = await console.ReadPageAsync($"{query}&cursor={cursor}");
            messages.AddRange(page.Messages);
            cursor = page.Cursor;
        }
        return messages;
    }

    public static string ReadText(this Field? field) => Encoding.UTF8.GetString(field?.Bytes ?? []).Trim();

    public static string JoinValues(this IEnumerable<Message> messages) => string.Join(' ', messages.Select(one => one.Value.ReadText()));
}
