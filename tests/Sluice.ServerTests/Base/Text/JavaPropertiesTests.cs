using System.Text;
using Sluice.Base;
using Sluice.Base.Text;
using Xunit;

namespace Sluice.Tests.Base.Text;

public sealed class JavaPropertiesTests
{
    [Theory]
    [InlineData("a=b", "a", "b")]
    [InlineData("a:b", "a", "b")]
    [InlineData("a b", "a", "b")]
    [InlineData("  a \t = \t b c ", "a", "b c ")]
    [InlineData("a", "a", "")]
    [InlineData("a==b", "a", "=b")]
    [InlineData("a\\=b=c", "a=b", "c")]
    [InlineData("a\\ b\\=c\\:d=e", "a b=c:d", "e")]
    [InlineData("a=1\\\n   2\\\r\n3", "a", "123")]
    [InlineData("a=b\\", "a", "b")]
    [InlineData("a=b\\\\", "a", "b\\")]
    [InlineData("a=\\t\\n\\r\\f\\\\\\q", "a", "\t\n\r\f\\q")]
    [InlineData("a=\\u0041\\u00e9", "a", "Aé")]
    [InlineData("a=b # c", "a", "b # c")]
    [InlineData("a=x\r\n", "a", "x")]
    [InlineData("a=é", "a", "é")]
    public void Lines_are_parsed_as_in_Java(string text, string key, string value) =>
        Assert.Equal([new PropertyLine(key, value, 1)], Parse(text));

    [Theory]
    [InlineData("a=b", "a|b")]
    [InlineData("  a \t:  b c  ", "a|b c  ")]
    [InlineData("a b=c", "a|b=c")]
    [InlineData("a==b", "a|=b")]
    [InlineData("a", "a|")]
    [InlineData("# c\\\n! d\n\n  # e\na=1\r\nb=2\rc=3", "a|1", "b|2", "c|3")]
    [InlineData("a=1\\\n   2\\\r\n\t#3\nb=4", "a|12#3", "b|4")]
    [InlineData("a=1\\\\\nb=2", "a|1\\", "b|2")]
    [InlineData("a=1\\\n\nb=2", "a|1", "b|2")]
    [InlineData("a=1\\", "a|1")]
    [InlineData("a\\ b\\=c=\\u0041\\t\\x\\n", "a b=c|A\tx\n")]
    [InlineData("p=C:\\\\temp", "p|C:\\temp")]
    [InlineData("a=1\na=2", "a|1", "a|2")]
    [InlineData("")]
    public void Text_is_read_as_in_Java(string text, params string[] expected)
    {
        List<PropertyLine> entries = JavaProperties.Parse(text);
        Assert.Equal(expected, entries.Select(entry => $"{entry.Key}|{entry.Value}"));
        Assert.DoesNotContain(entries, entry => entry.IsMalformed);
    }

    [Theory]
    [InlineData("a=\\u12 4", "a", "u12 4")]
    [InlineData("a=\\users", "a", "users")]
    [InlineData("a=\\uZZ", "a", "uZZ")]
    [InlineData("a=\\u12", "a", "u12")]
    [InlineData("\\uxyzw=1", "uxyzw", "1")]
    public void A_malformed_escape_is_kept_as_text_and_reported(string text, string key, string value) =>
        Assert.Equal([new PropertyLine(key, value, 1, IsMalformed: true)], Parse(text));

    [Fact]
    public void Comments_and_blank_lines_are_ignored_and_never_continue()
    {
        List<PropertyLine> lines = Parse("# x=1 \\\n\n  ! y=2\na=1\n \t\nb=2\\\n# still b\n");
        Assert.Equal([new PropertyLine("a", "1", 4), new PropertyLine("b", "2# still b", 6)], lines);
    }

    [Theory]
    [InlineData("\\")]
    [InlineData("\\\n\n")]
    [InlineData("  \\\r\n  \\")]
    public void An_empty_line_that_continues_is_ignored(string text) => Assert.Empty(Parse(text));

    [Fact]
    public void Line_ends_of_all_systems_are_accepted()
    {
        List<PropertyLine> lines = Parse("a=1\rb=2\r\na=\\\\\nc=3");
        Assert.Equal([new("a", "1", 1), new("b", "2", 2), new("a", "\\", 3), new("c", "3", 4)], lines);
    }

    [Fact]
    public void Only_a_comment_may_have_bytes_that_are_not_UTF8()
    {
        byte[] file = [.. "# "u8, 0xFC, 0, .. "\na=ü\\u0000\n"u8];

        Assert.Equal("ü\0", Assert.Single(JavaProperties.Read(file, "f")).Value);
        Assert.Equal(3, Assert.Throws<NotTextException>(() => JavaProperties.Read([.. file, .. "b="u8, 0xFC], "f")).Line);
    }

    [Fact]
    public void A_byte_order_mark_is_no_part_of_the_first_key() =>
        Assert.Equal([new PropertyLine("a", "ü", 1)], JavaProperties.Read("\uFEFFa=ü"u8, "f"));

    [Fact]
    public void Escaped_text_is_read_as_it_was_written()
    {
        var values = new List<KeyValuePair<string, string>>
        {
            new(" a key = with:everything#!\\", " leading, trailing \t\n\r\f\\ é€😀 # ! = : "),
            new("empty", ""),
        };
        List<PropertyLine> read = JavaProperties.Read(JavaProperties.Format(values, "", 0), "f");
        Assert.Equal(values, read.Select(line => KeyValuePair.Create(line.Key, line.Value)));
    }

    [Fact]
    public void No_bytes_make_the_parser_fail()
    {
        var random = new Prng(1);
        string alphabet = "\\u0 =:#!\n\r\tab\f";
        for (int i = 0; i < 20_000; i++)
        {
            byte[] content = new byte[random.NextInt(24)];
            for (int j = 0; j < content.Length; j++) content[j] = (byte)alphabet[random.NextInt(alphabet.Length)];
            JavaProperties.Read(content, "f");
        }
    }

    [Fact]
    public void Only_a_comment_may_have_bytes_that_are_not_text()
    {
        Assert.Equal([new PropertyLine("a", "b", 2)], JavaProperties.Read(Encoding.Latin1.GetBytes("# ü\na=b"), "f"));

        var refusal = Assert.Throws<NotTextException>(() => JavaProperties.Read(Encoding.Latin1.GetBytes("a=b\nc=\\\nü"), "f"));

        Assert.Equal($"The bytes in line 2 of f are not UTF-8 text.\n{JavaProperties.Advice}", refusal.Message);
    }

    private static List<PropertyLine> Parse(string text) => JavaProperties.Read(Encoding.UTF8.GetBytes(text), "f");
}
