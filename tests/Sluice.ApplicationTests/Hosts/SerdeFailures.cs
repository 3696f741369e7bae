using System.Text.Json;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What deserializers throw.</summary>
internal static class SerdeFailures
{
    public static IReadOnlyDictionary<string, Exception> ByName { get; } = new Dictionary<string, Exception>
    {
        ["http"] = new JsonException("wrapped", new HttpRequestException()),
        ["io"] = new IOException(),
        ["memory"] = new InsufficientMemoryException(),
        ["unknown"] = new InvalidOperationException(),
        ["format"] = new FormatException(),
        ["end"] = new EndOfStreamException(),
        ["json"] = new JsonException(),
        ["refused"] = new KafkaException(new Error(ErrorCode.ResourceNotFound, "SLU7005", "There is no such schema.")),
    };
}
