using Microsoft.Extensions.DependencyInjection;
using Sluice;
using Sluice.Hosting;
using Sluice.Hosting.Lifetime;
using Sluice.Hosting.Settings;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds Kafka clients to a host.</summary>
public static class SluiceHostingExtensions
{
    /// <summary>
    /// Registers a shared <see cref="KafkaClient"/> with logging and a health check. Its settings come from the section <c>Kafka</c>, the
    /// connection string and <paramref name="configure"/>, and later ones win. They are checked when the host starts.
    /// </summary>
    /// <remarks>Further calls return the same builder.</remarks>
    /// <param name="connectionName">The name of a connection string such as <c>b1:9092,b2:9092;security.protocol=SSL</c>.</param>
    public static ISluiceBuilder AddSluice(
        this IHostApplicationBuilder builder, string connectionName = SluiceBuilder.DefaultName, Action<ClientConfig>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        SluiceBuilder client = GetOrAdd(builder, null, configure);
        if (connectionName == SluiceBuilder.DefaultName || connectionName == client.ConnectionName) return client;
        if (client.ConnectionName != SluiceBuilder.DefaultName)
        {
            throw new InvalidOperationException(
                $"AddSluice was already called for {client.ConnectionName}. Use AddKeyedSluice(\"{connectionName}\") for another cluster.");
        }
        client.ConnectionName = connectionName;
        return client;
    }

    /// <summary>
    /// Registers the client of another cluster. Its section is <c>Kafka:{name}</c>, and it inherits nothing from the section <c>Kafka</c>.
    /// </summary>
    /// <param name="name">The key of the services, and the name of the connection string.</param>
    public static ISluiceBuilder AddKeyedSluice(this IHostApplicationBuilder builder, string name, Action<ClientConfig>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return GetOrAdd(builder, name, configure);
    }

    private static SluiceBuilder GetOrAdd(IHostApplicationBuilder builder, string? name, Action<ClientConfig>? configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IServiceCollection services = builder.Services;
        SluiceBuilder[] known = [.. services.Select(static service => service.ImplementationInstance).OfType<SluiceBuilder>()];
        if (known.Length == 0)
        {
            // As the first, it reports all problems before another service fails over one, and it flushes after all others have stopped.
            services.Insert(0, ServiceDescriptor.Singleton<IHostedService, SluiceService>());
            services.AddSingleton<StartProblems>();
            services.AddSingleton<ListenerRegistry>();
            services.AddSingleton<IListenerRegistry>(static provider => provider.GetRequiredService<ListenerRegistry>());
            services.AddHealthChecks();
        }
        if (Array.Find(known, other => other.Name == name) is not { } client)
        {
            services.AddSingleton(client = new SluiceBuilder(services, name, builder.Environment.ApplicationName));
            services.AddKeyedSingleton(name, (provider, _) => new HostedClient(client, provider));
            services.AddKeyedSingleton(name, (provider, _) => client.Resolve(provider).CreateClient());
            services.AddKeyedSingleton(name, (provider, _) => client.Resolve(provider).Client.Admin);
            services.AddKeyedSingleton(name, (provider, _) => client.Resolve(provider).Options);
            services.AddKeyedSingleton(name, (provider, _) => client.Resolve(provider).Options.Serdes);
        }
        client.ConfigureSettings += configure;
        return client;
    }
}
