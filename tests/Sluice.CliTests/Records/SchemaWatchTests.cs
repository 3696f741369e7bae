using Sluice.Operations.Records.Files;
using Sluice.Operations.Records.Writing;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Which values may go into a topic whose subject has schemas, and how often the registry is asked.</summary>
public sealed class SchemaWatchTests
{
    private const string Seven = "0000000007AA", Eight = "0000000008AA", Plain = "61";

    /// <summary>The registry names the ids of each answer, in turn. Values and headers are in hex.</summary>
    [Theory]
    [InlineData($"{Seven} {Seven}", null, "7", true)]
    [InlineData($"{Seven} {Eight}", null, "7 7,8", true)]
    [InlineData($"{Seven} {Eight}", null, "7 7", false)]
    [InlineData(Plain, null, "7", false)]
    [InlineData($"{Plain} {Plain}", null, "", true)]
    [InlineData(Plain, "0000000007", "7", true)]
    [InlineData(Seven, "0000000008", "7", false)]
    [InlineData(Plain, "0100112233445566778899AABBCCDDEEFF", null, true)]
    public async Task A_value_needs_an_id_of_its_subject_and_only_a_new_id_is_looked_up(
        string values, string? header, string? answers, bool passes)
    {
        Queue<string> left = new(answers?.Split(' ') ?? []);
        var watch = new SchemaWatch("t", FieldNames.Value, _ => Task.FromResult<IReadOnlyList<int>?>(
            [.. left.Dequeue().Split(',', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)]));
        Headers? headers = header is null ? null : new Headers().Add("__value_schema_id", Convert.FromHexString(header));

        Exception? refusal = await Record.ExceptionAsync(async () =>
        {
            foreach (string value in values.Split(' ')) await watch.CheckAsync(Convert.FromHexString(value), headers);
        });

        Assert.Equal((passes ? null : typeof(HarmfulRecordException), 0), (refusal?.GetType(), left.Count));
    }
}
