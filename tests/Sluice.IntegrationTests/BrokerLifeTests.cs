using System.Net;
using System.Net.Sockets;
using System.Text;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.IntegrationTests;

[Trait("Category", "Slow")]
public sealed class BrokerLifeTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Up_says_where_it_listens_and_stops_gracefully()
    {
        using NodeProcess node = NodeProcess.Up(_directory["data"]);
        Assert.StartsWith("localhost:", node.Bootstrap, StringComparison.Ordinal);
        Assert.Equal(0, node.Stop());
        Assert.True(File.Exists(Path.Combine(_directory["data"], ".kafka_cleanshutdown")), node.Output);
    }

    [Theory]
    [InlineData(false, "true")]
    [InlineData(true, "false")]
    public void Up_flushes_unless_its_data_is_ephemeral(bool isEphemeral, string flushes)
    {
        using NodeProcess node = isEphemeral ? NodeProcess.Serve("up", "--port", "0", "--ephemeral") : NodeProcess.Up(_directory["data"]);
        ProgramResult shown = SluiceProgram.Run("config", "get", "--broker", "1", "sluice.log.flush.before.ack", "-b", node.Bootstrap);
        Assert.Contains($"\t{flushes}\t", shown.Out, StringComparison.Ordinal);
        Assert.Equal(0, node.Stop());
    }

    [Fact]
    public void A_killed_node_starts_again_on_its_directory()
    {
        // If the new process waited until the session of the killed one ends, it would never be ready.
        string[] session = ["--override", "broker.session.timeout.ms=86400000"];
        using (NodeProcess first = NodeProcess.Up(_directory["data"], session)) first.Kill();
        Assert.False(File.Exists(Path.Combine(_directory["data"], ".kafka_cleanshutdown")));
        using NodeProcess second = NodeProcess.Up(_directory["data"], session);
        Assert.Equal(0, second.Stop());
    }

    [Fact]
    public void A_damaged_list_of_methods_to_compile_does_not_keep_a_node_from_starting()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows() || Environment.ProcessorCount == 1, "no list is kept");
        Assert.SkipUnless(File.Exists(Path.ChangeExtension(SluiceProgram.Path, "dll")), "the native program compiles no methods");
        string list = _directory["cache/sluice/start.jitprofile"];
        using (NodeProcess first = Start())
        {
            Assert.True(Until.Holds(() => new FileInfo(list) is { Exists: true, Length: > 0 }));
            first.Stop();
        }

        // With such a name of a library, .NET ends the process.
        string text = File.ReadAllText(list, Encoding.Latin1);
        Assert.Contains("Culture=neutral", text, StringComparison.Ordinal);
        File.WriteAllText(list, text.Replace("Culture=neutral", "Culture=neu!ral", StringComparison.Ordinal), Encoding.Latin1);

        using NodeProcess second = Start();
        Assert.Equal(0, second.Stop());

        NodeProcess Start() =>
            NodeProcess.ServeWith(("XDG_CACHE_HOME", _directory["cache"]), "up", "--port", "0", "--data", _directory["data"]);
    }

    [Fact]
    public void The_exit_code_of_kafka_server_start_names_the_signal()
    {
        string file = Formatted();
        using NodeProcess node = NodeProcess.Serve("kafka-server-start", file);
        Assert.Equal(128 + 15, node.Stop());
    }

    [Fact]
    public void A_limit_for_the_size_of_files_is_reported_like_a_full_disk()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such limit");
        // 100 MB. With much less, .NET itself can't go on.
        using NodeProcess node = NodeProcess.ServeInShell(
            "ulimit -f 200000; exec \"$0\" \"$@\"", "up", "--port", "0", "--data", _directory["data"]);
        using var batch = new RecordBatchBuilder(new RecordBatchSettings());
        batch.Append(0, null, new byte[900_000]);
        using (var connection = new RawConnection(node.Bootstrap))
        {
            connection.Create("t", 1);
            for (short error = 0; error == 0;) error = connection.Produce("t", 0, batch.Build()).ErrorCode;
        }
        Assert.True(node.Says("too large"), node.Output); // .NET and Linux have different words for it
    }

    [Fact]
    public void Up_waits_for_the_end_of_the_node_that_has_used_its_directory()
    {
        using NodeProcess first = NodeProcess.Up(_directory["data"]);
        using var second = new ChildProcess(first.Program, "up", "--port", "0", "--data", _directory["data"]);
        second.OnLine = line =>
        {
            if (line.Contains("Another process uses", StringComparison.Ordinal)) first.Kill();
        };

        second.Start();

        second.WaitUntilReady();
        Assert.False(first.IsRunning);
    }

    [Fact]
    public void A_locked_directory_is_refused()
    {
        using NodeProcess node = NodeProcess.Up(_directory["data"]);
        ProgramResult second = SluiceProgram.Run("up", "--port", "0", "--data", _directory["data"]);
        Assert.Equal(1, second.ExitCode);
        string expected = $"Log directory {_directory["data"]} is in use by another process. Stop that broker, or start this one with "
            + "--ephemeral --port 19092.";
        Assert.Contains(expected, second.Error, StringComparison.Ordinal);
        Assert.Equal(0, node.Stop());
    }

    [Fact]
    public void A_port_that_is_in_use_is_reported()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;
        ProgramResult result =
            SluiceProgram.Run("kafka-server-start", Formatted($"listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:0"));
        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"127.0.0.1:{port}", result.Error, StringComparison.Ordinal);
        Assert.Contains("in use. Choose another port in listeners.", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_that_is_not_formatted_is_refused()
    {
        Directory.CreateDirectory(_directory["data"]);
        ProgramResult result = SluiceProgram.Run("kafka-server-start", ServerProperties.Write(_directory));
        Assert.Equal(1, result.ExitCode);
        string command = $"sluice kafka-storage format -t $(sluice kafka-storage random-uuid) -c {_directory["server.properties"]}";
        Assert.Contains($"Log directory {_directory["data"]} is not formatted.", result.Error, StringComparison.Ordinal);
        Assert.Contains(command, result.Error.Replace("\"", "", StringComparison.Ordinal), StringComparison.Ordinal); // Windows quotes it.
    }

    [Fact]
    public void Up_names_the_flag_that_chooses_another_port()
    {
        int port = ServerProperties.FreePort();
        using var taken = new TcpListener(IPAddress.Loopback, port + 1);
        taken.Start();
        ProgramResult result = SluiceProgram.Run("up", "--data", _directory["data"], "--port", $"{port}");
        Assert.Equal(1, result.ExitCode);
        Assert.EndsWith(
            "That is the controller's port (--port plus 1). Choose another port with --port.\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_of_another_node_is_refused()
    {
        string file = Formatted();
        ProgramResult result = SluiceProgram.Run("kafka-server-start", file, "--override", "node.id=2");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(_directory["data"], result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Several_directories_are_refused_if_the_metadata_cannot_say_where_replicas_are()
    {
        int port = ServerProperties.FreePort();
        string file = ServerProperties.Write(
            _directory, $"controller.quorum.voters=1@127.0.0.1:{port}", "controller.quorum.bootstrap.servers=",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}", $"log.dirs={_directory["a"]},{_directory["b"]}");
        Assert.Equal(0, SluiceProgram.Run("kafka-storage", "format", "-t", "cluster", "-c", file, "-r", "3.5").ExitCode);
        ProgramResult result = SluiceProgram.Run("kafka-server-start", file);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("which metadata.version 3.5-IV2 does not support", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_was_formatted_with_its_voters_asks_for_them_if_the_setting_is_gone()
    {
        int port = ServerProperties.FreePort();
        string listeners = $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}";
        string voters = $"controller.quorum.voters=1@127.0.0.1:{port}";
        string file = ServerProperties.Write(_directory, voters, "controller.quorum.bootstrap.servers=", listeners);
        Assert.Equal(0, SluiceProgram.Run("kafka-storage", "format", "-t", "cluster", "-c", file).ExitCode);
        using (NodeProcess node = NodeProcess.Serve("kafka-server-start", file)) node.Stop();

        ServerProperties.Write(_directory, $"controller.quorum.bootstrap.servers=127.0.0.1:{port}", listeners);
        ProgramResult result = SluiceProgram.Run("kafka-server-start", file);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("because it was formatted with controller.quorum.voters", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_that_is_linked_into_another_log_directory_prevents_the_start_and_keeps_its_name()
    {
        string file = Formatted($"log.dirs={_directory["a"]},{_directory["b"]}");
        using (NodeProcess first = NodeProcess.Serve("server", file)) first.Stop();
        string folder = Directory.CreateDirectory(_directory["a/t-0"]).FullName;
        Directory.CreateSymbolicLink(_directory["b/t-0"], folder);

        var refused = Assert.Throws<InvalidOperationException>(() => NodeProcess.Serve("server", file).Dispose());

        Assert.True(refused.Message.Contains("t-0 are the same folder", StringComparison.Ordinal), refused.Message);
        Assert.DoesNotContain("Exception", refused.Message, StringComparison.Ordinal);
        Assert.True(Directory.Exists(folder));
    }

    [Fact]
    public void A_metadata_snapshot_that_is_larger_than_the_memory_is_named()
    {
        string file = Formatted();
        string snapshot = Directory.GetFiles(_directory["data/__cluster_metadata-0"], "*.checkpoint").Single();
        using (FileStream stream = File.OpenWrite(snapshot)) stream.SetLength(1_500_000_000);

        ProgramResult result = SluiceProgram.RunWith(("DOTNET_GCHeapHardLimit", "20000000"), "server", file);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"{snapshot} has 1500000000 bytes", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_with_relative_paths_goes_on_after_its_working_directory_is_deleted()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows does not delete a working directory");
        string file = Formatted($"log.dirs={_directory["a"]},{_directory["b"]}");
        string working = Directory.CreateDirectory(_directory["working"]).FullName;
        using NodeProcess node = NodeProcess.ServeInShell(
            $"cd {working}; exec \"$0\" \"$@\"",
            "server", file, "--override", "log.dirs=../a,../b", "--override", "cordoned.log.dirs=../a");
        Directory.Delete(working);

        using (var connection = new RawConnection(node.Bootstrap)) connection.Create("t", 1);

        Assert.True(Until.Holds(() => Directory.Exists(_directory["b/t-0"])), node.Output);
        Assert.Equal(0, node.Stop());
    }

    [Theory]
    [InlineData("2>&-")]
    [InlineData("2>>\"$log\"")]
    public void A_node_runs_although_standard_error_is_closed_or_at_the_limit_for_files(string redirection)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such limit");
        using (FileStream log = File.Create(_directory["log"])) log.SetLength(300_000_000);
        using NodeProcess node = NodeProcess.ServeInShell(
            $"log={_directory["log"]}; ulimit -f 200000; exec \"$0\" \"$@\" {redirection}", "server", Formatted("unknown.setting=1"));

        using (var connection = new RawConnection(node.Bootstrap)) connection.Create("t", 1);

        Assert.Equal(0, node.Stop());
    }

    private string Formatted(params string[] more)
    {
        string file = ServerProperties.Write(_directory, more);
        ProgramResult format = SluiceProgram.Run("kafka-storage", "format", "-t", "cluster", "-c", file, "-s");
        Assert.True(format.ExitCode == 0, format.ToString());
        return file;
    }
}
