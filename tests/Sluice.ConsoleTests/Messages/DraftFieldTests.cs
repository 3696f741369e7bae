using System.Text;
using Sluice.WebConsole.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Messages;

public sealed class DraftFieldTests
{
    [Theory]
    [InlineData(false, "tea 7"), InlineData(true, "tea {{seq}}")]
    public void The_text_of_an_existing_message_keeps_its_braces(bool isLiteral, string sent) => Assert.Equal(
        sent, Encoding.UTF8.GetString(new DraftField("tea {{seq}}", IsLiteral: isLiteral).Encode("value", (default, default, 7))));
}
