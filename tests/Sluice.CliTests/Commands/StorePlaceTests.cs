using Sluice.Cli.Commands.Framework;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class StorePlaceTests
{
    [Theory]
    [InlineData("ftp://ann:secret@host/lake", "ftp:/"), InlineData("ann@host:lake", "ann@host:")]
    public void The_refusal_of_a_URL_repeats_only_its_beginning(string place, string beginning)
    {
        string message = Assert.Throws<CommandFailedException>(() => StorePlace.Locate(place, settingsFile: null, "A table")).Message;

        Assert.StartsWith($"A table can't be at this URL, which begins with {beginning}\n", message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }
}
