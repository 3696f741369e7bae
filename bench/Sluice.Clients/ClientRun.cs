using System.Text;

namespace ClientBenchmarks;

/// <summary>What a client has to write or read.</summary>
/// <param name="Bootstrap">The address of the broker.</param>
/// <param name="Topic">A topic with one partition.</param>
/// <param name="Values">The values, which a producer sends in turn.</param>
/// <param name="Count">The number of records.</param>
/// <param name="IsCompressed">Whether the producer uses lz4.</param>
internal sealed record ClientRun(string Bootstrap, string Topic, byte[][] Values, int Count, bool IsCompressed)
{
    /// <summary>True if librdkafka keeps its default settings, instead of getting those of Sluice's client.</summary>
    public bool HasDefaults { get; init; }

    /// <summary>More than a batch holds. Otherwise, a codec would find whole values again.</summary>
    private const int DistinctBytes = 1 << 20;

    /// <summary>Creates values that are pieces of JSON.</summary>
    public static byte[][] CreateValues(int size)
    {
        string[] states = ["created", "paid", "packed", "shipped", "delivered", "returned"];
        var random = new Random(1);
        var text = new StringBuilder();
        while (text.Length < DistinctBytes)
        {
            string state = states[random.Next(states.Length)];
            text.Append(FormattableString.Invariant(
                $$"""{"order":{{random.Next()}},"customer":"c-{{random.Next(100_000)}}","state":"{{state}}"},"""));
        }
        return [.. Encoding.ASCII.GetBytes(text.ToString()).Chunk(size).Where(value => value.Length == size)];
    }
}

/// <summary>A client that is measured.</summary>
internal interface IBenchmarkedClient
{
    Task ProduceAsync(ClientRun run);

    Task ConsumeAsync(ClientRun run);
}
