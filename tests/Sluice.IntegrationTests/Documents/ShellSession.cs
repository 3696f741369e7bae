using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Sluice.IntegrationTests.Documents;

/// <summary>
/// Turns the shell commands of a page into a script that can run without a person, and beside other tests: nodes run in the background,
/// and the ports 9090 to 9099 are replaced by free ones.
/// </summary>
internal sealed partial class ShellSession
{
    /// <summary>Starts one or more nodes and waits until they are ready. The page has no more use for earlier ones.</summary>
    private const string Start = """
        set -euo pipefail
        node=
        stop() { if [ -n "$node" ]; then kill $node; wait $node || true; node=; fi; }
        trap stop EXIT
        start() {
          stop
          "$@" > node.log 2>&1 &
          node=$!
          nodes=$(expr "$*" : '.*--nodes \([0-9]*\)' || echo 1)
          until [ "$(grep -c ' ready in ' node.log)" -ge "${nodes:-1}" ]; do
            kill -0 $node || { cat node.log; exit 1; }
            sleep 0.1
          done
        }

        """;

    private readonly int _firstPort = ServerProperties.FreePort();

    /// <summary>Returns the script for some lines of a page.</summary>
    public string Write(IEnumerable<string> commands)
    {
        var script = new StringBuilder(Start).AppendLine(ReplacePorts("export SLUICE_BOOTSTRAP_SERVER=localhost:9092"));
        foreach (string command in commands)
        {
            Match parts = Command().Match(command);
            string adapted = ReplacePorts(Adapt(parts.Groups["what"].Value));
            // Where the page says what a command prints, it must do so.
            bool isExpected = int.TryParse(parts.Groups["comment"].Value, CultureInfo.InvariantCulture, out int expected);
            script.AppendLine(isExpected ? $"found=$({adapted}); echo $found; [ $found = {expected} ]" : adapted);
        }
        return script.ToString();
    }

    /// <summary>Replaces the ports in a command or a file.</summary>
    public string ReplacePorts(string text) =>
        DocumentedPort().Replace(text, port => $"{_firstPort + int.Parse(port.Groups[1].ValueSpan, CultureInfo.InvariantCulture)}");

    private static string Adapt(string command)
    {
        // The Release build would take too long here, and .ci/run starts with the same commands as newcomers.
        if (command.StartsWith("dotnet run --project src/Sluice.Cli", StringComparison.Ordinal)) command = "sluice up";
        if (command.StartsWith("dotnet test", StringComparison.Ordinal) || command.StartsWith("dotnet publish", StringComparison.Ordinal))
            return "true";
        // The compatibility tests run Kafka's own programs.
        if (command.StartsWith("kafka-", StringComparison.Ordinal)) return "true";
        if (command.StartsWith("sluice up", StringComparison.Ordinal) && !command.Contains("--port", StringComparison.Ordinal))
            command += " --port 9092";
        if (command.StartsWith("sluice up", StringComparison.Ordinal) || command.StartsWith("sluice server", StringComparison.Ordinal))
            return $"start {command}";
        if (command.StartsWith("kcat -P", StringComparison.Ordinal)) return $"echo hello | {command}";
        return command.StartsWith("kcat -C", StringComparison.Ordinal) && !command.Contains(" -e", StringComparison.Ordinal)
            ? $"{command} -e"
            : command;
    }

    [GeneratedRegex(@"^(?<what>.*?)(\s{2,}# (?<comment>.*))?$")]
    private static partial Regex Command();

    [GeneratedRegex(@"\b1?909(\d)\b")]
    private static partial Regex DocumentedPort();
}
