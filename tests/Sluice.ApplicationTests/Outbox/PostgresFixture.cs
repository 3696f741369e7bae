using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>One PostgreSQL for the tests of a class.</summary>
public sealed class PostgresFixture : IAsyncLifetime
{
    private PostgresServer? _server;

    /// <summary>Returns the server, or skips the test if PostgreSQL is not installed.</summary>
    internal PostgresServer Require()
    {
        if (_server is null) Assert.Skip(PostgresServer.Missing!);
        return _server;
    }

    public async ValueTask InitializeAsync() => _server = PostgresServer.Missing is null ? await PostgresServer.CreateAsync() : null;

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? default;
}
