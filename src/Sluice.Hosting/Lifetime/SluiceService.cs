using Microsoft.Extensions.Hosting;

namespace Sluice.Hosting.Lifetime;

/// <summary>Opens the clients and creates their topics before other services start, and flushes after they have stopped.</summary>
internal sealed class SluiceService(IServiceProvider services, IEnumerable<SluiceBuilder> builders) : IHostedService
{
    private readonly HostedClient[] _clients = [.. builders.Select(builder => builder.Resolve(services))];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (HostedClient client in _clients) client.Open();
        return Task.WhenAll(_clients.Select(client => client.Topics.StartAsync(cancellationToken)));
    }

    public Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_clients.Select(client => client.FlushAsync(cancellationToken)));
}
