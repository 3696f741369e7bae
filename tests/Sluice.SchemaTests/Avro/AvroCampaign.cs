using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Sluice.Schemas;
using Sluice.Schemas.Avro;
using Xunit;

namespace Sluice.SchemaTests.Avro;

/// <summary><c>./campaign avro</c>: compares Sluice with Apache Avro for Java.</summary>
public sealed class AvroCampaign(ITestOutputHelper output)
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Prints_verdicts_and_values_are_those_of_Apache_Avro()
    {
        Assert.SkipWhen(Environment.GetEnvironmentVariable("SLUICE_AVRO_ROUNDS") is null, "./campaign avro runs this.");
        Round[] rounds = [.. Enumerable.Range(Number("SLUICE_AVRO_SEED"), Number("SLUICE_AVRO_ROUNDS")).Select(RoundOf)];
        string[] answers = AskJava(rounds);
        Assert.Equal(rounds.Length, answers.Length);
        int compatible = 0, encoded = 0;
        foreach ((Round round, string answer) in rounds.Zip(answers))
        {
            ParsedSchema reader = Sample.Avro(round.Reader), writer = Sample.Avro(round.Writer);
            bool reads = reader.ReasonsNotToRead(writer).Count == 0;
            string ours = $"{reader.Text}\t{writer.Text}\t{(reads ? "COMPATIBLE" : "INCOMPATIBLE")}\t";
            Assert.True(answer.StartsWith(ours, StringComparison.Ordinal), $"{round}\nJava:   {answer}\nSluice: {ours}");
            Assert.Equal(round, round with { Hex = Sample.Encode(writer, JsonElement.Parse(Sample.Decode(writer, round.Hex))) });
            if (reads) compatible++;
            if (EncodeJavasJson(writer, answer[ours.Length..]) is not { } hex) continue;
            Assert.Equal(round, round with { Hex = hex });
            encoded++;
        }

        output.WriteLine($"{rounds.Length} pairs agree, {compatible} are compatible, and {encoded} values came back from Avro's JSON.");
    }

    private static string Variable(string name) =>
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"{name} is not set; see ./campaign avro --help.");

    private static int Number(string name) => int.Parse(Variable(name), CultureInfo.InvariantCulture);

    private static Round RoundOf(int seed)
    {
        (string reader, string writer) = AvroGenerator.PairOf(seed);
        return new Round(seed, reader, writer, PayloadGenerator.HexOf(Sample.Avro(writer), seed));
    }

    /// <summary>Null if Java wrote none, and for bare bytes.</summary>
    private static string? EncodeJavasJson(ParsedSchema schema, string json)
    {
        if (json.Length == 0 || AvroEncoder.IsBare(((AvroSchema)schema).Root)) return null;
        var payload = new ArrayBufferWriter<byte>();
        schema.EncodeDialect(JsonElement.Parse(json), [], payload, JsonDialect.Avro);
        return Convert.ToHexString(payload.WrittenSpan);
    }

    private static string[] AskJava(Round[] rounds)
    {
        string jars = Variable("AVRO_JAR") + Path.PathSeparator + Path.Combine(Variable("KAFKA_HOME"), "libs", "*");
        string judge = Path.Combine(AppContext.BaseDirectory, "Avro", "AvroJudge.java"), file = Path.GetTempFileName();
        try
        {
            File.WriteAllLines(file, rounds.Select(round => $"{round.Reader}\t{round.Writer}\t{round.Hex}"));
            using Process java = Process.Start(new ProcessStartInfo("java", ["-XX:TieredStopAtLevel=1", "-cp", jars, judge, file])
            {
                RedirectStandardOutput = true, StandardOutputEncoding = Encoding.UTF8,
            })!;
            string answers = java.StandardOutput.ReadToEnd();
            java.WaitForExit();
            return answers.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private sealed record Round(int Seed, string Reader, string Writer, string Hex);
}
