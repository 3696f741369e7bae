using System.CommandLine;
using Microsoft.Extensions.Time.Testing;
using Sluice.Backups;
using Sluice.Cli.Commands.Backups;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;
using Xunit;

namespace Sluice.CliTests.Backups;

/// <summary>Opening a place contacts nothing, so no store is needed here.</summary>
public sealed class BackupPlaceTests
{
    [Theory]
    [InlineData("s3://shop/daily", "Waiting for the store s3://shop/daily.\n"), InlineData("backups", "")]
    public void A_slow_command_names_its_store_but_not_a_folder(string place, string notice)
    {
        using var error = new StringWriter { NewLine = "\n" };
        var clock = new FakeTimeProvider();
        var command = new Command("list");
        var argument = new BackupPlace(command);
        var terminal = new Terminal(TextWriter.Null, error) { Waits = new Waits(error, clock) };

        using IBackupFiles files = argument.Open(new CommandRun(command.Parse([place]), new SharedOptions(), terminal));
        clock.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal(notice, error.ToString());
    }
}
