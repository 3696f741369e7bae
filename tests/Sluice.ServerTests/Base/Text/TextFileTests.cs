using System.Text;
using Sluice.Base.Text;
using Xunit;

namespace Sluice.Tests.Base.Text;

public sealed class TextFileTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_names_the_encoding_and_is_dropped_also_where_files_were_joined(string name)
    {
        Encoding encoding = Encoding.GetEncoding(name);

        Assert.Equal("ü\r\n한", TextFile.Read(encoding.GetBytes("\uFEFF\uFEFFü\r\n\uFEFF한"), "f"));
        Assert.Equal("ü"u8, TextFile.ToUtf8(encoding.GetBytes("\uFEFFü")));
    }

    [Fact]
    public void Without_a_mark_no_byte_is_converted() => Assert.Equal([0xFC, 0], TextFile.ToUtf8([0xFC, 0]));

    [Fact]
    public void A_replacement_character_that_was_saved_as_such_is_text() => Assert.Equal("\uFFFD", TextFile.Read("\uFFFD"u8, "f"));

    [Theory]
    [InlineData("FC", 1)]
    [InlineData("6100", 1)]
    [InlineData("0A0D0A0DFC0A", 4)]
    [InlineData("EFBBBF0AFC", 2)]
    [InlineData("FFFE0A0000D86100", 2)]
    public void The_first_line_that_is_not_text_is_named(string hex, int line) => Assert.Equal(
        $"The bytes in line {line} of f are not UTF-8 text.\nSave the file as UTF-8.",
        Assert.Throws<NotTextException>(() => TextFile.Read(Convert.FromHexString(hex), "f")).Message);
}
