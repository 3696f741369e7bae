using Xunit;

namespace Sluice.IntegrationTests.Files;

/// <summary>Which of two real file systems gets a new replica.</summary>
[Trait("Category", "Slow")]
public sealed class DiskChoiceTests
{
    [Theory]
    [InlineData(200, 0)]
    [InlineData(24, 2)]
    public void A_tight_disk_is_spared_only_if_the_other_has_more_free_bytes(int otherMegabytes, int replicasOnTightDisk)
    {
        using var directory = new TemporaryDirectory();
        using var tight = new SmallDisk(directory["a"], megabytes: 200);
        using var other = new SmallDisk(directory["b"], otherMegabytes);
        File.WriteAllBytes(Path.Combine(tight.Path, "filler"), new byte[155 << 20]);
        string[] command = CrashTests.Formatted(directory, $"log.dirs={tight.Path},{other.Path}", $"metadata.log.dir={directory["data"]}");
        using NodeProcess node = NodeProcess.ServeWith(null, command);
        using var connection = new RawConnection(node.Bootstrap);

        Assert.Equal(0, connection.Create("t", 4));

        Assert.Equal(replicasOnTightDisk, Directory.GetDirectories(tight.Path, "t-*").Length);
    }
}
