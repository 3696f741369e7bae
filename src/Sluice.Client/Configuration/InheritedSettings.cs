using Microsoft.Extensions.Logging;
using Sluice.Connections;

namespace Sluice.Configuration;

/// <summary>Completes the settings of producers and consumers with those of their client, checks them, and logs warnings.</summary>
internal sealed class InheritedSettings
{
    private readonly ProducerConfig _producerDefaults; // copies, because the application may change its configuration later
    private readonly ConsumerConfig _consumerDefaults;
    private readonly IReadOnlyList<ConfigProblem> _warnings;
    private readonly ClientRuntime _runtime;
    private readonly ILogger _log;

    public InheritedSettings(ClientConfig config, ClientRuntime runtime)
    {
        _producerDefaults = Config.Combine<ProducerConfig>(config);
        _consumerDefaults = Config.Combine<ConsumerConfig>(config);
        _runtime = runtime;
        _log = runtime.CreateLogger(ClientRuntime.LogCategory);
        _warnings = config.Check();
        foreach (ConfigProblem warning in _warnings) _log.SettingIsDoubtful(warning);
    }

    public ProducerSettings Read(ProducerConfig? config)
    {
        var combined = Config.Combine<ProducerConfig>(config, _producerDefaults);
        SecurityChecks.ThrowIfDifferent(combined.Values, _producerDefaults.Values);
        ProducerSettings settings = combined.ToProducerSettings();
        ClientChecks.ThrowIfOtherBrokers(settings, _runtime.Settings);
        LogWarnings(combined);
        return settings;
    }

    public ConsumerSettings Read(ConsumerConfig? config)
    {
        var combined = Config.Combine<ConsumerConfig>(config, _consumerDefaults);
        SecurityChecks.ThrowIfDifferent(combined.Values, _consumerDefaults.Values);
        ConsumerSettings settings = combined.ToConsumerSettings();
        ClientChecks.ThrowIfOtherBrokers(settings, _runtime.Settings);
        LogWarnings(combined);
        return settings;
    }

    /// <summary>Callers of the client's ProduceAsync usually await each record. They would wait for the lingering every time.</summary>
    public ProducerSettings ReadForDirectProducer() =>
        Read(_producerDefaults.IsSet("linger.ms") ? null : new ProducerConfig { LingerMs = 0 }) with { TransactionalId = null };

    public ConsumerSettings ReadForProcessor(ConsumerConfig consumer, ProducerConfig producer)
    {
        var defaults = new ConsumerConfig { AutoOffsetReset = AutoOffsetReset.Earliest, AllowAutoCreateTopics = false };
        ConsumerSettings settings = Read(Config.Combine<ConsumerConfig>(consumer, _consumerDefaults, defaults));
        if (settings.GroupId is null) throw new ArgumentException("A processor needs a group.id.", nameof(consumer));
        if ((producer?.TransactionalId ?? _producerDefaults.TransactionalId) is null)
            throw new ArgumentException("A processor needs a transactional.id.", nameof(producer));
        return settings with
        {
            IsolationLevel = IsolationLevel.ReadCommitted,
            CommitsAutomatically = false,
            CommitsOnlyInTransactions = true,
        };
    }

    public ConsumerSettings ReadForShareGroup(ShareConsumerConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        ConsumerSettings settings = Read(Config.Combine<ConsumerConfig>(config));
        if (settings.GroupId is null) throw new ArgumentException("A share consumer needs a group.id.", nameof(config));
        foreach (ConfigProblem warning in ConsumerChecks.CheckForShareGroup(config.Values)) _log.SettingIsDoubtful(warning);
        return settings;
    }

    /// <summary>Leaves out the warnings that were logged when the client was created.</summary>
    private void LogWarnings(Config config)
    {
        foreach (ConfigProblem warning in config.Check().Except(_warnings)) _log.SettingIsDoubtful(warning);
    }
}
