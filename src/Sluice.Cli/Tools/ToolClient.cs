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

    /// <summary>Returns the settings of <c>--command-config</c>, with the addresses of the flags on top.</summary>
    public static ClientProperties ReadProperties(ToolArguments arguments) => new ClientProperties()
        .AddFile(arguments.Value(CommandConfig.Name))
        .Set("bootstrap.servers", arguments.Value(BootstrapServer.Name))
        .Set("bootstrap.controllers", arguments.Value(BootstrapController.Name));

    /// <summary>Creates a client for administration. It connects when it is first used.</summary>
    public static KafkaClient Create(ToolArguments arguments, Output output) =>
        ReadProperties(arguments).CreateClient<ClientConfig>(output);
}
