using Sluice.Cli.Commands.Doctor;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class ThreadFindingsTests
{
    [Theory]
    [InlineData("num.network.threads", null, "3", "32", true)]
    [InlineData("num.network.threads", null, "16", "32", false)]
    [InlineData("num.network.threads", null, null, "32", false)]
    [InlineData("num.network.threads", "32", "3", "32", true)] // only the file counts
    [InlineData("num.network.threads", "3", null, "32", false)]
    [InlineData("num.io.threads", "16", "8", "32", false)]
    [InlineData("num.io.threads", "8", null, "32", true)]
    [InlineData("num.io.threads", null, "2", "8", false)] // Apache Kafka reports this default on any machine
    public void The_doctor_warns_if_the_count_in_use_is_below_half_of_what_fits_the_machine(
        string setting, string? atRunTime, string? inFile, string byDefault, bool warns)
    {
        ConfigLayer[] layers =
        [
            new(setting, atRunTime, ConfigOrigin.AllBrokers), new(setting, inFile, ConfigOrigin.File),
            new(setting, byDefault, ConfigOrigin.Default),
        ];

        Assert.Equal(warns, ThreadFindings.Judge(1, setting, [.. layers.Where(static layer => layer.Value is not null)]).Length > 0);
    }
}
