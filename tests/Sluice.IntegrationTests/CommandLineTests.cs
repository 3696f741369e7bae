using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Sluice.IntegrationTests;

[Trait("Category", "Slow")]
public sealed class CommandLineTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_version_option_prints_the_versions_of_Sluice_and_Kafka()
    {
        ProgramResult result = SluiceProgram.Run("version");
        Assert.Equal(0, result.ExitCode);
        Assert.Matches(@"^sluice \d+\.\d+\.\d+ \(Kafka 4\.4\.0\)\n$", result.Out);
        Assert.Equal("4.4.0\n", SluiceProgram.Run("kafka-server-start", "--version").Out);
    }

    [Fact]
    public void The_help_lists_the_tools_of_Kafka()
    {
        string help = SluiceProgram.Run("kafka-help").Out;
        Assert.Contains("kafka-storage\t", help, StringComparison.Ordinal);
        Assert.Contains("kafka-server-start\t", help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sluice up --ep", "--ephemeral")]
    [InlineData("sluice up --log-level W", "WARN")]
    [InlineData("sluice cluster balance --rem", "--remove")]
    [InlineData("sluice kafka-storage f", "feature-dependencies format")]
    [InlineData("sluice kafka-storage format --sta", "--standalone")]
    [InlineData("kafka-storage.sh format --sta", "--standalone")]
    [InlineData("sluice topic list -b localhost:9092 --output=ta", "table")]
    public void Shells_complete_commands_and_flags(string line, string completions)
    {
        Assert.SkipUnless(File.Exists("/bin/bash"), "needs bash");
        const string Script = """
            PATH="$(dirname "$0"):$PATH"
            eval "$(sluice completion bash)"
            COMP_LINE="$1" COMP_POINT=${#1} COMP_WORDS=($1) COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _sluice
            echo "${COMPREPLY[@]}"
            """;
        ProgramResult result = SluiceProgram.RunAs("/bin/bash", null, "-c", Script, SluiceProgram.Path, line);
        Assert.True(result.Out == $"{completions}\n", result.ToString());
    }

    [Fact]
    public void An_unknown_command_ends_with_exit_code_2()
    {
        ProgramResult result = SluiceProgram.Run("bogus");
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("'bogus'", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_with_other_ports_or_nodes_is_left_alone()
    {
        Directory.CreateDirectory(_directory["node-1/data"]);
        string file = _directory["node-1/server.properties"];
        File.WriteAllText(file, "node.id=1\ncontroller.quorum.bootstrap.servers=localhost:19093,localhost:19095\n");
        ProgramResult result = SluiceProgram.Run("up", "--nodes", "3", "--data", _directory.Path);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("Start that with --nodes 2 --port 19092", result.Error, StringComparison.Ordinal);
        Assert.StartsWith("node.id=1\n", File.ReadAllText(file), StringComparison.Ordinal);

        result = SluiceProgram.Run("up", "--data", _directory.Path);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("has the data of a cluster", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--override", "node.id=5", "--override node.id can't be used with --nodes")]
    [InlineData("--log-level", "LOUD", "LOUD")]
    public void A_cluster_with_a_wrong_flag_writes_nothing(string flag, string value, string expected)
    {
        ProgramResult result = SluiceProgram.Run("up", "--nodes", "3", "--data", _directory.Path, flag, value);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path));
    }

    [Fact]
    public void A_cluster_whose_port_is_taken_writes_nothing()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        string port = $"{((IPEndPoint)taken.LocalEndpoint).Port}";
        ProgramResult result = SluiceProgram.Run("up", "--nodes", "2", "--data", _directory.Path, "--port", port);
        Assert.Contains($"Cannot listen on port {port}", result.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path));
    }

    [Fact]
    public void A_cluster_does_not_take_the_directory_of_a_single_node()
    {
        File.WriteAllText(_directory["meta.properties"], "");
        ProgramResult result = SluiceProgram.Run("up", "--nodes", "3", "--data", _directory.Path);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("Start that without --nodes", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("server")]
    [InlineData("kafka-server-start")]
    public void All_problems_of_a_file_are_reported_together(string command)
    {
        string file = ServerProperties.Write(_directory, "num.io.threads=0", "node.id=x");
        ProgramResult result = SluiceProgram.Run(command, file);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("The configuration has 2 problems:", result.Error, StringComparison.Ordinal);
        Assert.Contains($"Invalid value 0 for configuration num.io.threads: Value must be at least 1 ({file}:7)", result.Error,
            StringComparison.Ordinal);
        Assert.Contains("Invalid value x for configuration node.id: Not a number of type INT", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Overrides_and_the_environment_win_over_the_file()
    {
        string file = ServerProperties.Write(_directory);
        ProgramResult overridden = SluiceProgram.Run("kafka-server-start", file, "--override", "num.io.threads=-1");
        Assert.Contains("num.io.threads: Value must be at least 1 (--override)", overridden.Error, StringComparison.Ordinal);
        ProgramResult environment = SluiceProgram.RunWith(("KAFKA_NUM_IO_THREADS", "-1"), "server", file);
        Assert.Contains("num.io.threads: Value must be at least 1 (KAFKA_NUM_IO_THREADS)", environment.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kafka-server-start /no/such/file", "Cannot read /no/such/file: no such file.")]
    [InlineData("server /tmp", "Cannot read /tmp: it is a directory.")]
    [InlineData("kafka-server-start", "usage: kafka-server-start server.properties [--override property=value]*")]
    [InlineData("kafka-server-start FILE foo", "foo is not a recognized option")]
    [InlineData("kafka-server-start FILE --override nonsense", "--override needs key=value, but got \"nonsense\".")]
    [InlineData("up --override log.dirs=/a,", "Configuration 'log.dirs' values must not be empty.")]
    [InlineData("kafka-storage info -c EMPTY", "The name of the configuration file is empty.")]
    [InlineData("kafka-server-start FILE --log-level loud", "--log-level: \"loud\" is not a log level.")]
    public void A_wrong_command_says_why_in_its_first_line(string command, string reason) => Fails(command, 1, reason);

    [Theory]
    [InlineData("up --port 70000", "--port 70000: a port is a number")]
    [InlineData("up --port x", "--port x: a port is a number")]
    [InlineData("up --ephemeral --data x", "--data and --ephemeral exclude each other.")]
    [InlineData("up --data EMPTY", "--data needs the path of a directory")]
    [InlineData("up --log-level loud", "--log-level: \"loud\" is not a log level.")]
    [InlineData("up --override foo", "--override needs key=value, but got \"foo\".")]
    [InlineData("server FILE --override foo", "--override needs key=value, but got \"foo\".")]
    [InlineData("server EMPTY", "The name of the configuration file is empty.")]
    public void Wrong_arguments_of_sluice_have_an_exit_code_of_their_own(string command, string reason) => Fails(command, 2, reason);

    [Fact]
    public void A_file_without_settings_is_not_taken_for_a_configuration()
    {
        File.WriteAllText(_directory["notes.txt"], "Remember the milk.\nAnd the bread.\n");
        ProgramResult result = SluiceProgram.Run("server", _directory["notes.txt"]);
        Assert.Equal(
            (1, $"{_directory["notes.txt"]} has none of Kafka's settings. Is it the right file?\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public void A_misspelled_setting_is_reported_before_the_problem_that_it_causes()
    {
        string file = ServerProperties.Write(_directory);
        File.WriteAllText(file, File.ReadAllText(file).Replace("\nlisteners=", "\nlisners=", StringComparison.Ordinal));
        string error = SluiceProgram.Run("server", file).Error;
        Assert.StartsWith("warning: Unknown setting lisners is ignored. Did you mean listeners?", error, StringComparison.Ordinal);
        Assert.Contains("controller.listener.names must contain", error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_cannot_be_read_is_reported()
    {
        Assert.SkipWhen(Environment.UserName == "root", "the superuser may read everything");
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such permissions");
        string file = ServerProperties.Write(_directory);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.None);
        ProgramResult result = SluiceProgram.Run("server", file);
        Assert.Equal((1, $"Cannot read {file}: permission denied.\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public void A_data_directory_that_is_a_file_is_reported()
    {
        File.WriteAllText(_directory["data"], "");
        ProgramResult result = SluiceProgram.Run("up", "--port", "0", "--data", _directory["data"]);
        string expected = $"Cannot use the data directory {_directory["data"]}: it is a file. Choose another with --data, or use "
            + "--ephemeral.\n";
        Assert.Equal((1, expected), (result.ExitCode, result.Error));
    }

    private void Fails(string command, int code, string reason)
    {
        string file = ServerProperties.Write(_directory);
        ProgramResult result = SluiceProgram.Run([.. command.Split(' ').Select(a => a switch { "FILE" => file, "EMPTY" => "", _ => a })]);
        Assert.True(result.ExitCode == code && result.Error.StartsWith(reason, StringComparison.Ordinal), result.ToString());
    }
}
