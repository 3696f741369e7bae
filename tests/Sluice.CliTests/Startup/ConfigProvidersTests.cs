using Sluice.Cli.Support;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Startup;

/// <summary>What replaces the placeholders in settings.</summary>
public sealed class ConfigProvidersTests : IDisposable
{
    private const string Package = "org.apache.kafka.common.config.provider.";

    private readonly string _folder = Directory.CreateTempSubdirectory("sluice-test-").FullName;

    [Theory]
    [InlineData("${file:~/ok/a:key}", "MARKED")]
    [InlineData("x ${env:APP_A} ${dir:~/ok:a}", "x ${env:APP_B} key=old\nkey=MARKED")]
    [InlineData("${other:a} ${env} $1", "${other:a} ${env} $1")]
    public void Placeholders_of_listed_providers_are_replaced_once(string value, string expected) => Assert.Equal(expected, Resolve(value));

    [Theory]
    [InlineData("${file:~/ok/a:missing}", "no such key")]
    [InlineData("${file:~/ok/missing:key}", "no such file")]
    [InlineData("${file:~/ok/../ok2:key}", "allowed.paths")]
    [InlineData("${file:~/ok/up/ok2:key}", "allowed.paths")]
    [InlineData("${dir:~/ok:../ok2}", "a file in it")]
    [InlineData("${env:MY_APP_A}", "allowlist.pattern")]
    [InlineData("${env:APP_B}", "not set")]
    [InlineData("${vault:a:b}", "config.providers.vault.class")]
    public void A_placeholder_that_cannot_be_replaced_is_an_error(string value, string reason)
    {
        string message = Assert.Throws<CommandFailedException>(() => Resolve($"MARKED {value}")).Message;
        Assert.Contains(reason, message);
        Assert.DoesNotContain("MARKED", message);
    }

    [Fact]
    public void A_file_of_a_directory_that_is_not_text_is_named_with_its_path()
    {
        string path = Path.Join(Directory.CreateDirectory($"{_folder}/ok").FullName, "binary");
        File.WriteAllBytes(path, [0xE4]);

        Assert.Contains($"line 1 of {path}", Assert.Throws<CommandFailedException>(() => Resolve("${dir:~/ok:binary}")).Message);
    }

    [Fact]
    public void A_placeholder_in_the_metadata_has_no_effect()
    {
        const string name = "listener.name.a.ssl.key.password";
        var layers = new BrokerConfigLayers(ConfigsImage.Empty, 1, new Dictionary<string, string> { [name] = "old" });
        var stored = ConfigsImage.Empty.Of(ConfigResource.Broker(1)).Add(name, "${env:A}");
        Assert.Equal("${env:A}", layers.With(stored, ofAllNodes: false).String(name));
        Assert.Equal("old", layers.With(stored.Add("config.providers", "env"), ofAllNodes: false).String(name));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string Resolve(string value)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "A path in a placeholder cannot have a drive letter.");
        Directory.CreateDirectory($"{_folder}/ok");
        Directory.CreateSymbolicLink($"{_folder}/ok/up", "..");
        File.WriteAllText($"{_folder}/ok/a", "key=old\nkey=MARKED");
        File.WriteAllText($"{_folder}/ok2", "key=MARKED");
        var settings = new Dictionary<string, string>
        {
            ["config.providers"] = "file, dir,env,vault",
            ["config.providers.file.class"] = Package + "FileConfigProvider",
            ["config.providers.file.param.allowed.paths"] = $"/nowhere,{_folder}/ok/",
            ["config.providers.dir.class"] = Package + "DirectoryConfigProvider",
            ["config.providers.env.class"] = Package + "EnvVarConfigProvider",
            ["config.providers.env.param.allowlist.pattern"] = "APP_.*",
            ["name"] = value.Replace("~", _folder),
        };
        return new ConfigProviders(settings, static name => name.EndsWith('A') ? "${env:APP_B}" : null).Resolve("name");
    }
}
