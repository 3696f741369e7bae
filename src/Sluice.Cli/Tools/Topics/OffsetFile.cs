using System.Text.Json;

namespace Sluice.Cli.Tools.Topics;

/// <summary>Reads the JSON file of <c>kafka-delete-records</c>.</summary>
internal static class OffsetFile
{
    public const string Example = """{"partitions": [{"topic": "orders", "partition": 0, "offset": 100}]}""";

    /// <exception cref="CommandFailedException">Anything in the file is wrong.</exception>
    public static IReadOnlyList<TopicPartitionOffset> Parse(byte[] json)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            return Read(JsonElement.ParseValue(ref reader));
        }
        catch (JsonException e)
        {
            throw new CommandFailedException($"The input string is not a valid JSON\n{e.Message}");
        }
        catch (Exception e) when (e is InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new CommandFailedException($"A field of the offset file is missing or has the wrong type. It must look like {Example}");
        }
    }

    private static TopicPartitionOffset[] Read(JsonElement root)
    {
        if (root.TryGetProperty("version", out JsonElement version) && version.GetInt32() != 1)
            throw new CommandFailedException($"Not supported version field value {version}");
        if (!root.TryGetProperty("partitions", out JsonElement partitions)) throw new CommandFailedException("Missing partitions field");
        TopicPartitionOffset[] offsets =
        [
            .. partitions.EnumerateArray().Select(static one => new TopicPartitionOffset(
                one.GetProperty("topic").GetString() ?? throw new FormatException(),
                one.GetProperty("partition").GetInt32(),
                one.GetProperty("offset").GetInt64())),
        ];
        var counts = offsets.CountBy(static one => $"{one.Topic}-{one.Partition}");
        string repeated = string.Join(',', counts.Where(static one => one.Value > 1).Select(static one => one.Key));
        return repeated.Length == 0
            ? offsets
            : throw new CommandFailedException($"Offset json file contains duplicate topic partitions: {repeated}");
    }
}
