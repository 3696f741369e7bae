using Sluice.WebConsole;
using Sluice.WebConsole.Http;
using Xunit;

namespace Sluice.ConsoleTests.Core;

public sealed class PublicAddressTests
{
    [Theory]
    [InlineData("https://Tools.test:443/kafka/", "", "https://tools.test/kafka")]
    [InlineData("http://[::1]:81", "a/b/", "http://[::1]:81/a/b")]
    [InlineData("", "/", "")]
    public void An_address_is_written_as_browsers_write_it(string url, string path, string expected) =>
        Assert.Equal(expected, Parse(url, path).ToString());

    [Theory]
    [InlineData("tools.test/kafka", "", "--url")]
    [InlineData("https://tools.test/?a", "", "--url")]
    [InlineData("https://tools.test/a", "/b", "--path")]
    [InlineData("", "/a\"b", "--path")]
    [InlineData("", "/a/..", "--path")]
    [InlineData("", "/api", "--path")]
    public void A_wrong_setting_is_named(string url, string path, string named) =>
        Assert.StartsWith(named, Assert.Throws<FormatException>(() => Parse(url, path)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(null, false)]
    [InlineData(ConsoleOptions.PublishedPassword, false)]
    [InlineData("sesame", true)]
    public void Behind_a_proxy_even_a_console_on_loopback_is_read_only_and_needs_a_secret(string? password, bool starts)
    {
        var options = new ConsoleOptions { Listeners = [new("localhost", 0)], Client = new(), Password = password };
        options.Address = Parse("https://tools.test", "");
        Assert.Equal((true, starts), (options.IsReadOnly, options.MissingLogin is null));
    }

    private static PublicAddress Parse(string url, string path) => PublicAddress.Parse(("--url", url), ("--path", path));
}
