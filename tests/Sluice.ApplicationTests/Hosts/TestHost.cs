using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>The base of tests that have a host, and a cluster if they ask for one.</summary>
public abstract class TestHost : IAsyncDisposable
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(10));
    private readonly Channel<string> _seen = Channel.CreateUnbounded<string>();
    private TestCluster? _cluster;
    private IHost? _app;

    protected TestHost()
    {
        Builder.ConfigureContainer(new DefaultServiceProviderFactory(new ServiceProviderOptions { ValidateScopes = true }));
        Builder.Logging.AddProvider(new WarningLog(Warnings));
        Builder.Services.AddSingleton<Action<string>>(See);
    }

    protected HostApplicationBuilder Builder { get; } = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Shop" });

    protected IHost App => _app ??= Builder.Build();

    protected KafkaClient Kafka => Get<KafkaClient>();

    protected ConcurrentQueue<string> Warnings { get; } = [];

    protected CancellationToken Token => _limit.Token;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_app is IAsyncDisposable app) await app.DisposeAsync();
        if (_cluster is not null) await _cluster.DisposeAsync();
        _limit.Dispose();
    }

    /// <summary>The cluster has the topic orders.</summary>
    /// <param name="user">If there is one, the host logs in as that user, who has no permissions yet.</param>
    protected async Task<TestCluster> UseClusterAsync(string? user = null, Action<TestClusterOptions>? configure = null)
    {
        _cluster = await TestCluster.StartAsync(
            options =>
            {
                options.Topic("orders").SaslMechanisms = [SaslMechanism.Plain];
                if (user is not null) options.User(user, "secret").UseAuthorizer = true;
                configure?.Invoke(options);
            },
            Token);
        Builder.Services.UseTestCluster(_cluster, user: user);
        return _cluster;
    }

    protected void Set(params string[] settings)
    {
        foreach (string[] parts in settings.Select(static setting => setting.Split('=', 2))) Builder.Configuration[parts[0]] = parts[1];
    }

    protected T Get<T>(string? key = null) where T : notnull => App.Services.GetRequiredKeyedService<T>(key);

    protected void See(string text) => _seen.Writer.TryWrite(text);

    protected ValueTask<string[]> SeenAsync(int count) => _seen.Reader.ReadAllAsync(Token).Take(count).ToArrayAsync(Token);

    protected Task<ConfigException> FailToStartAsync() => Assert.ThrowsAsync<ConfigException>(() => App.StartAsync(Token));

    protected async Task<HealthReportEntry> WaitForHealthAsync(string name, HealthStatus status)
    {
        HealthCheckService health = Get<HealthCheckService>();
        HealthReportEntry entry = default;
        await Until.TrueAsync(async () =>
            (entry = (await health.CheckHealthAsync(check => check.Name == name, Token)).Entries[name]).Status == status);
        return entry;
    }

    private sealed class WarningLog(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) lines.Enqueue(formatter(state, exception));
        }

        public void Dispose()
        {
        }
    }
}
