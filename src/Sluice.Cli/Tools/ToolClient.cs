using System.Net;
using System.Net.Sockets;
using Sluice.Cli.Clients;
using Sluice.Cli.Tools.Arguments;

namespace Sluice.Cli.Tools;

/// <summary>The flags with which Kafka's tools find a cluster, and the client that they describe.</summary>
internal static class ToolClient
{
    public static ToolFlag BootstrapServer { get; } =
        new("bootstrap-server", "HOST:PORT", "A broker to connect to, or several with commas.");

    public static ToolFlag BootstrapController { get; } =
        new("bootstrap-controller", "HOST:PORT", "A controller to connect to, or several with commas.");

    public static ToolFlag CommandConfig { get; } = new("command-config", "FILE", "A properties file with settings of the client.");

    /// <summary>Returns the settings of <c>--command-config</c>, in which the addresses of the flags replace all others.</summary>
    public static ClientProperties ReadProperties(ToolArguments arguments)
    {
        ClientProperties properties = new ClientProperties().AddFile(arguments.Value(CommandConfig.Name));
        string? servers = arguments.Value(BootstrapServer.Name);
        string? controllers = arguments.Value(BootstrapController.Name);
        if ((servers ?? controllers) is not null) properties.Remove("bootstrap.servers").Remove("bootstrap.controllers");
        return properties.Set("bootstrap.servers", servers).Set("bootstrap.controllers", controllers);
    }

    /// <summary>Creates a client for administration. It connects when it is first used.</summary>
    public static KafkaClient Create(ToolArguments arguments, Output output) => Create(ReadProperties(arguments), output);

    /// <summary>Creates a client for administration, unless the hosts of all its brokers are unknown.</summary>
    public static KafkaClient Create(ClientProperties properties, Output output)
    {
        if (properties.Values.GetValueOrDefault("bootstrap.servers") is { } servers) RequireKnownHost(servers);
        return properties.CreateClient<ClientConfig>(output);
    }

    /// <summary>Returns the addresses if one of them has a host that exists. Otherwise, a client would keep trying it.</summary>
    /// <exception cref="CommandFailedException">None has.</exception>
    public static string RequireKnownHost(string addresses) => addresses.Split(',', StringSplitOptions.TrimEntries).Any(HasKnownHost)
        ? addresses
        : throw new CommandFailedException(
            $"No resolvable bootstrap urls given in bootstrap.servers\n'{addresses}' has no HOST:PORT whose host is known.");

    private static bool HasKnownHost(string address)
    {
        string host = address[..Math.Max(0, address.LastIndexOf(':'))].Split("://")[^1].Trim('[', ']');
        try
        {
            return host == "localhost" || IPAddress.TryParse(host, out _) || (host.Length > 0 && Dns.GetHostAddresses(host).Length > 0);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
