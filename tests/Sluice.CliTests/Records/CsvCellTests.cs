using System.Buffers;
using System.Text;
using Sluice.Operations.Records.Files;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>How cells are quoted and escaped. In these texts, ' stands for a double quote, and / for a backslash.</summary>
public sealed class CsvCellTests
{
    [Theory]
    [InlineData("a b", false, "a b"), InlineData("=1", true, "`=1"), InlineData("=1,2", true, "'`=1,2'"), InlineData("a ", false, "'a '")]
    [InlineData("'a'' b", false, "'''a'''' b'"), InlineData("a\nb", false, "'a\nb'"), InlineData("a;b", false, "'a;b'")]
    public void A_cell_has_quotes_only_where_it_needs_them(string text, bool isGuarded, string cell)
    {
        var written = new ArrayBufferWriter<byte>();

        CsvCell.Write(written, Encode(text), isGuarded);

        Assert.Equal(cell, Decode(written.WrittenSpan));
        Assert.Equal(cell.Replace("`", "", StringComparison.Ordinal), Show(CsvCell.Format(Encoding.UTF8.GetString(Encode(text)))));
    }

    [Theory]
    [InlineData(',', "a,b/,c\r\nd/\ne,\rf", "[a][b,c] [d\ne][\rf]")]
    [InlineData(',', "'','a,/'b',c'd\n'x\ny'", "[][a,'b][c'd] [x\ny]")]
    [InlineData('\t', "'a\t'b'\t/0/b/f/n/r/t/v/q//", "['a]['b'][\0\b\f\n\r\t\vq/]")]
    [InlineData(',', "/N,/Nx,,a/", "[/N][Nx][][a/]")]
    [InlineData(null, "a;b|c/;d", "[a][b][c;d]")]
    [InlineData(',', "a,'b'c", "Cell 2 goes on after its closing quote. Write /' for a quote.")]
    [InlineData(',', "a,'b/'", "A quote is never closed.")]
    [InlineData(',', "'", "A quote is never closed.")]
    public void A_backslash_takes_the_meaning_from_what_follows(char? separator, string text, string cells) =>
        Assert.Equal(cells, Cut(new CsvCutter { Separator = (byte?)separator, HasEscapes = true }, text));

    [Theory]
    [InlineData("a,'b", false), InlineData("a,'b\nc", false), InlineData("a,'b''\n", false), InlineData("a,'b/'\n", true)]
    public void A_row_whose_quote_is_open_waits_for_the_rest_of_the_file(string beginning, bool hasEscapes)
    {
        var cutter = new CsvCutter { Separator = (byte)',', HasEscapes = hasEscapes };
        int skipped = 0;

        Assert.False(cutter.TryCut(Encode(beginning), isFinal: false, ref skipped, out _));
        Assert.True(cutter.TryCut(Encode($"{beginning}'\nnext"), isFinal: false, ref skipped, out int length));
        Assert.Equal((0, beginning.Length + 1), (skipped, length));
    }

    [Theory]
    [InlineData(',', null, "'a/'b'", true), InlineData(',', null, "'/'b'", true), InlineData('\t', null, "'a", true)]
    [InlineData(',', null, "'a'b'", false), InlineData('\t', false, "'a", false)]
    public void A_wrong_quote_suggests_escapes_only_where_a_database_could_have_written_it(
        char separator, bool? hasEscapes, string text, bool suggests)
    {
        string refusal = Cut(new CsvCutter { Separator = (byte)separator, HasEscapes = hasEscapes }, text);

        Assert.Contains("quote", refusal, StringComparison.Ordinal);
        Assert.Equal(suggests, refusal.Contains("--escapes", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a,b", ',', true, null)]
    [InlineData("/,b", ',', false, "Line 1 has /,")]
    [InlineData("a\nb//d\nc/'", ',', false, "Line 2 has //")]
    [InlineData("a/", ',', false, "Line 1 has a backslash")]
    [InlineData("a/ b", ' ', false, "Line 1 has / ")]
    [InlineData("a/n", ',', true, "Line 1 has /n")]
    [InlineData("a/n", ',', false, null)]
    [InlineData("a/,/n/N", ',', false, "Line 1 has /,")]
    [InlineData("a/,\nC:/data", ',', true, null)]
    [InlineData("a''/,", ',', false, null)]
    [InlineData("'',''/,", ',', false, "Line 1 has /,")]
    [InlineData("a''//", '\t', false, "Line 1 has //")]
    [InlineData("a/,\nb''", ',', false, "Line 1 has /,")]
    public void Backslashes_are_doubted_until_one_cannot_be_an_escape(string rows, char separator, bool hasLetters, string? evidence)
    {
        var guess = new EscapeGuess((byte)separator, hasLetters);
        foreach ((int index, string row) in rows.Split('\n').Index()) guess.Check(Encode(row), index + 1);

        Assert.Equal(evidence, Record.Exception(guess.Finish) is { } doubt ? Show(doubt.Message.Split(", which")[0]) : null);
    }

    private static string Cut(CsvCutter cutter, string text)
    {
        List<string> rows = [];
        List<ReadOnlyMemory<byte>> cells = [];
        try
        {
            byte[] rest = Encode(text);
            for (int skipped = 0; cutter.TryCut(rest, isFinal: true, ref skipped, out int length); skipped = 0)
            {
                cutter.Split(rest.AsMemory(skipped, length), cells);
                rows.Add(string.Concat(cells.Select(static cell => $"[{Decode(cell.Span)}]")));
                rest = rest[(skipped + length)..];
            }
            return string.Join(' ', rows);
        }
        catch (FormatException refusal)
        {
            return Show(refusal.Message);
        }
    }

    private static byte[] Encode(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"').Replace('/', '\\'));

    private static string Decode(ReadOnlySpan<byte> bytes) => Show(Encoding.UTF8.GetString(bytes));

    /// <summary>The apostrophe that guards a formula becomes `.</summary>
    private static string Show(string text) => text.Replace('\'', '`').Replace('"', '\'').Replace('\\', '/');
}
