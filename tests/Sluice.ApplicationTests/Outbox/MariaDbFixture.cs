using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>One MariaDB for the tests of a class, with the defaults that suit an outbox least.</summary>
public sealed class MariaDbFixture : IAsyncDisposable
{
    private readonly Task<MariaDbServer>? _server = MariaDbServer.Missing is not null ? null : Task.Run(() => MariaDbServer.CreateAsync(
        "--character-set-server=latin1", "--default-storage-engine=MyISAM", "--innodb-default-row-format=compact", "--sql-mode=",
        "--transaction-isolation=READ-UNCOMMITTED", "--max-allowed-packet=4M", "--innodb-lock-wait-timeout=600"));

    /// <summary>Returns the server, or skips the test if MariaDB is not installed.</summary>
    public MariaDbServer Require()
    {
        if (_server is null) Assert.Skip(MariaDbServer.Missing!);
        return _server.GetAwaiter().GetResult();
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await (await _server).DisposeAsync();
    }
}
