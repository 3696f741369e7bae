using System.Globalization;

namespace Sluice.Scenarios.Chaos;

using Confluent.Kafka;

/// <summary>A record: the number of its writer, and its place among the records of that writer.</summary>
internal readonly record struct WrittenRecord(int Writer, int Number, long Offset)
{
    /// <summary>Returns the value for the log. Its length varies.</summary>
    public static string ToValue(int writer, int number) => $"{writer} {number} {new string('x', number % 500)}";

    public static WrittenRecord Parse(ConsumeResult<Ignore, string> read)
    {
        string[] words = read.Message.Value.Split(' ');
        return new WrittenRecord(
            int.Parse(words[0], CultureInfo.InvariantCulture), int.Parse(words[1], CultureInfo.InvariantCulture), read.Offset.Value);
    }
}
