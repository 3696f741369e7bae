using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Clients;
using Sluice.Operations.Schemas;

namespace Sluice.Cli.Commands.Schemas;

/// <summary>The schema registry of a command. A command that meets no schema pays nothing for it.</summary>
internal sealed class ChosenRegistry(CommandRun run) : IAsyncDisposable
{
    private RegistryAccess? _access;
    private KafkaClient? _client;

    /// <summary>True if nothing else in the command would tell the user that the cluster can't be reached.</summary>
    public bool ChecksCluster { get; init; }

    public RegistryAccess Access => _access ??= new RegistryAccess(new RegistryProperties(Cluster.Properties).ToLink(), ConnectAsync);

    private ChosenCluster Cluster => run.Cluster ?? run.ChooseCluster();

    public async Task<T> UseAsync<T>(Func<SchemaRegistryClient, Task<T>> work)
    {
        try
        {
            return await Access.UseAsync(async registry =>
            {
                using IDisposable waiting = run.Terminal.Waits.For("the schema registry");
                return await work(registry);
            });
        }
        catch (FormatException wrong)
        {
            throw CommandFailedException.Usage(wrong.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _access?.Dispose();
        if (_client is not null) await _client.DisposeAsync();
    }

    private async Task<IAdminClient> ConnectAsync()
    {
        _client ??= ChecksCluster
            ? await Cluster.ConnectAsync<ClientConfig>(run.Terminal)
            : Cluster.Properties.CreateClient<ClientConfig>(run.Terminal.Muted());
        return _client.Admin;
    }
}
