using Sluice.Cli.Engines.Membership;
using Xunit;

namespace Sluice.CliTests.Membership;

public sealed class NodeFolderTests
{
    [Theory]
    [InlineData("a:1, b:2 ,c:3", "a:1,c:3"), InlineData("b:2", "b:2")]
    public void A_controller_is_forgotten_whatever_spaces_surround_it_unless_it_is_the_last(string before, string after)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder[NodeFolder.SettingsName], $"controller.quorum.bootstrap.servers={before}\n");

        new NodeFolder(folder.Path).ForgetController("b:2");

        Assert.Equal($"controller.quorum.bootstrap.servers={after}\n", File.ReadAllText(folder[NodeFolder.SettingsName]));
    }
}
