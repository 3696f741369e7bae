using Sluice.Registry;

namespace Sluice.Testing;

/// <summary>Adds a schema registry to a <see cref="TestCluster"/>.</summary>
public static class TestClusterRegistry
{
    /// <summary>
    /// Starts a registry with the cluster's users and ACLs. Several of them share their schemas. If the cluster's first mechanism is
    /// OAUTHBEARER, the only user is <c>admin</c>, with the password <c>admin</c>.
    /// </summary>
    public static TestRegistry StartSchemaRegistry(this TestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ClientConfig config = cluster.CreateClientConfig();
        return new TestRegistry(cluster, new RegistryOptions
        {
            Connect = cluster.CreateUndisturbedClient,
            Users = config is { SaslUsername: not null, SaslMechanism: { } mechanism }
                ? new ClusterUsers(config, [mechanism], cluster.CreateClientOptions())
                : null,
            Password = config.IsSet("sasl.mechanism") ? "admin" : null,
            IsLocal = true,
            Time = cluster.Time,
        });
    }
}
