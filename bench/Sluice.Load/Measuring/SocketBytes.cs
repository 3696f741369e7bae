using System.Globalization;
using System.Text.RegularExpressions;
using Sluice.TestKit;

namespace Sluice.Load.Measuring;

/// <summary>
/// What the kernel has counted for the open TCP connections on loopback, from <c>ss</c>. That is all of the protocol, without the headers
/// of TCP and IP.
/// </summary>
internal sealed partial class SocketBytes
{
    private readonly Dictionary<(string Local, string Peer), (int Process, long Received)> _sockets = [];

    public static SocketBytes Read()
    {
        ProgramResult listed = SluiceProgram.RunAs("ss", null, ["-tinpHO", "state", "established"]);
        if (listed.ExitCode != 0) throw new InvalidOperationException($"ss: {listed.Error}");
        var reading = new SocketBytes();
        foreach (Match socket in Line().Matches(listed.Out))
        {
            long received = socket.Groups["bytes"] is { Success: true } bytes ? long.Parse(bytes.Value, CultureInfo.InvariantCulture) : 0;
            int process = int.Parse(socket.Groups["pid"].Value, CultureInfo.InvariantCulture);
            reading._sockets[(socket.Groups["local"].Value, socket.Groups["peer"].Value)] = (process, received);
        }
        return reading;
    }

    /// <summary>Returns what each process has sent to each other since an earlier reading, on connections that are still open.</summary>
    public IEnumerable<(int From, int To, long Bytes)> Since(SocketBytes earlier)
    {
        foreach (var (ports, receiver) in _sockets)
        {
            if (!_sockets.TryGetValue((ports.Peer, ports.Local), out var sender)) continue;
            yield return (sender.Process, receiver.Process, receiver.Received - earlier._sockets.GetValueOrDefault(ports).Received);
        }
    }

    [GeneratedRegex(@":(?<local>\d+) +\S+:(?<peer>\d+) +users:.*?pid=(?<pid>\d+)(.*bytes_received:(?<bytes>\d+))?")]
    private static partial Regex Line();
}
