using System.Globalization;
using Sluice.Protocol.Records;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

/// <summary>How the age of a group's oldest waiting record follows from batches and partitions, and how sure it is.</summary>
public sealed class AgeRulesTests
{
    /// <summary>An age is exact (=), estimated (~), an upper bound (&lt;), a lower bound (&gt;), or unknown (?).</summary>
    [Theory]
    [InlineData("", "?"), InlineData("=1 =3 ~2", "=3"), InlineData("~3 =3", "~3"), InlineData("=3 <3", "=3"), InlineData("=3 <4", ">3")]
    [InlineData("=1 ?", ">1"), InlineData("=0 ?", "?"), InlineData("<2 <5 <3 =0", "<5"), InlineData("<0", "<0"), InlineData("<2 ?", "?")]
    public void The_oldest_age_is_a_bound_while_another_partition_may_have_an_older_record(string ages, string oldest) =>
        Assert.Equal(Parse(oldest), RecordAge.FindOldest(ages.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Parse)));

    /// <summary>The first waiting record has the offset 7. It is 5 s after the epoch.</summary>
    [Theory]
    [InlineData(7, 3000, false, false, "=2"), InlineData(7, 3000, true, false, "~2"), InlineData(6, 3000, true, false, "<2")]
    [InlineData(7, 9000, false, false, "=0"), InlineData(6, 3000, false, true, "=0")]
    public void An_age_is_only_as_sure_as_the_lookup_of_its_record(long offset, long time, bool isEstimate, bool isAtEnd, string age)
    {
        var position = new GroupPosition(new("t", 0), 7, Oldest: (offset, time, isEstimate)) { FirstWaiting = 7, IsAtEnd = isAtEnd };

        Assert.Equal((Parse(age), age[0] == '<'), (position.GetAge(now: 5000), position.NeedsLookup));
    }

    /// <summary>A digit is a record with that timestamp, - one without, and m a marker. A batch with ! can't be opened.</summary>
    /// <remarks>A batch with + claims one record more than it has.</remarks>
    [Theory]
    [InlineData("1536", 1, 9, "1: 3")]
    [InlineData("1536", 3, 9, "3: 6")]
    [InlineData("12 m 47", 2, 9, "3: 4")]
    [InlineData("m 47", 0, 1, "1: at the end")]
    [InlineData("m", 0, 9, "1: unknown")]
    [InlineData("", 0, 9, "0: missed")]
    [InlineData("-- 5", 0, 9, "0: missed")]
    [InlineData("!153", 0, 9, "0: about 5")]
    [InlineData("+153", 0, 9, "0: about 5")]
    public void The_next_batch_with_records_tells_the_earliest_time_that_waits(string batches, long first, long end, string expected)
    {
        List<byte> bytes = [];
        long offset = 0;
        foreach (string text in batches.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            using var builder = new RecordBatchBuilder(new RecordBatchSettings { BaseOffset = offset, IsControl = text == "m" });
            foreach (char one in text.TrimStart('!', '+')) builder.Append(one == '-' ? -1 : one - '0', null, [1]);
            byte[] batch = builder.Build();
            if (text[0] == '!') batch[22] |= (byte)CompressionType.Gzip; // The records aren't compressed.
            if (text[0] == '+') batch[60]++;
            bytes.AddRange(batch);
            offset += builder.RecordCount;
        }

        GroupPosition read = WaitingBatch.Read(new(new("t", 0), first) { FirstWaiting = first }, [.. bytes], end);

        Assert.Equal(expected, $"{read.FirstWaiting}: " + read switch
        {
            { Oldest: { } oldest } when oldest.Offset == read.FirstWaiting => $"{(oldest.IsEstimate ? "about " : "")}{oldest.Time}",
            { IsAtEnd: true } => "at the end",
            { Misses: 1 } => "missed",
            _ => "unknown",
        });
    }

    private static RecordAge Parse(string age) => age == "?" ? default : new(
        double.Parse(age[1..], CultureInfo.InvariantCulture),
        age[0] switch { '=' => Accuracy.Exact, '~' => Accuracy.About, '<' => Accuracy.AtMost, _ => Accuracy.AtLeast });
}
