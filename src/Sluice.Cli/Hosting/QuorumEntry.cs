using Sluice.Cli.Support.Clients;
using Sluice.Server.Settings;
using Sluice.Storage.Logs;

namespace Sluice.Cli.Hosting;

/// <summary>
/// Makes a controller from <c>cluster init</c> or <c>cluster add</c> a voter, in the place of its former disk if it had one. That happens
/// once after each start. With <c>controller.quorum.auto.join.enable</c>, the node would also undo <c>cluster remove</c>.
/// </summary>
internal sealed class QuorumEntry(BrokerSettings settings)
{
    private const int RetryMs = 2000;

    private readonly Uuid _directoryId =
        LogDirectoryIdentity.Read(Machine.Disk(settings), settings.Disk.MetadataLogDir)!.DirectoryId!.Value;

    public async Task JoinAsync(NodeOutput output)
    {
        string? lastReason = null;
        while (true)
        {
            try
            {
                if (await TryAddAsync()) output.Print($"  node {settings.NodeId} has joined the quorum");
                return;
            }
            catch (Exception e) when (e is KafkaException or ConfigException or CommandFailedException)
            {
                if (e.Message != lastReason) output.Log($"Node {settings.NodeId} can't make sure yet that it is a voter. {e.Message}");
                lastReason = e.Message;
                await Task.Delay(RetryMs);
            }
        }
    }

    /// <returns>False if the node was a voter already.</returns>
    private async Task<bool> TryAddAsync()
    {
        await using KafkaClient client = CreateClient();
        MetadataQuorum quorum = await client.Admin.DescribeMetadataQuorumAsync();
        if (quorum.Voters.FirstOrDefault(voter => voter.Id == settings.NodeId) is { } known)
        {
            if (known.DirectoryId == _directoryId) return false;
            await client.Admin.RemoveVoterAsync(known.Id, known.DirectoryId);
        }
        IEnumerable<NodeEndpoint> endpoints =
            from listener in settings.Listeners.Advertised
            where settings.Listeners.IsController(listener.Name)
            select new NodeEndpoint(listener.Name, listener.Host, listener.Port);
        await client.Admin.AddVoterAsync(settings.NodeId, _directoryId, endpoints);
        return true;
    }

    private KafkaClient CreateClient()
    {
        var properties = new ClientProperties { UsesJaasFile = false };
        foreach (RawSetting setting in settings.Properties.All)
        {
            if (setting.Name.Split('.') is ["ssl", "keystore" or "truststore" or "key", ..]) properties.Set(setting.Name, setting.Value);
            if (setting.Name == "controller.quorum.bootstrap.servers") properties.Set("bootstrap.controllers", setting.Value);
        }
        return properties.Set("security.protocol", "SSL").CreateClient<ClientConfig>(Output.Nowhere);
    }
}
