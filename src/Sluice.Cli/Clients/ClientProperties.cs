using Sluice.Storage.Properties;

namespace Sluice.Cli.Clients;

/// <summary>Collects the settings of a client from files and flags. A later value replaces an earlier one.</summary>
internal sealed class ClientProperties
{
    private const string UnknownSetting = "SLU6001";
    private const string JavaRoundRobin = "org.apache.kafka.clients.producer.RoundRobinPartitioner";

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, string> Values => _values;

    /// <summary>Adds the settings of a Java properties file. Does nothing for null.</summary>
    public ClientProperties AddFile(string? path)
    {
        if (path is null) return this;
        foreach (PropertyLine line in JavaProperties.Parse(InputFile.ReadAllBytes(path))) _values[line.Key] = line.Value;
        return this;
    }

    /// <summary>Adds texts of the form <c>name=value</c>. A name alone has the empty value, as in Kafka's tools.</summary>
    public ClientProperties AddPairs(IEnumerable<string> pairs)
    {
        foreach (string[] parts in pairs.Select(static pair => pair.Split('=', 2))) _values[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        return this;
    }

    /// <summary>Sets a value. Does nothing for null.</summary>
    public ClientProperties Set(string name, string? value)
    {
        if (value is not null) _values[name] = value;
        return this;
    }

    /// <summary>Removes a value, if there is one.</summary>
    public ClientProperties Remove(string name)
    {
        _values.Remove(name);
        return this;
    }

    /// <summary>Sets a value unless there is one.</summary>
    public ClientProperties SetDefault(string name, string value)
    {
        _values.TryAdd(name, value);
        return this;
    }

    /// <summary>
    /// Creates a client, whose producers or consumers get these settings too. People use one file for all tools, so settings of other
    /// kinds of clients are left out, and unknown ones only cause a warning.
    /// </summary>
    /// <typeparam name="TConfig"><see cref="ClientConfig"/>, <see cref="ProducerConfig"/> or <see cref="ConsumerConfig"/>.</typeparam>
    /// <param name="output">Receives the warnings, also those of the running client.</param>
    /// <param name="warnings">Receives those of the running client instead, or null.</param>
    /// <exception cref="ConfigException">A value is wrong.</exception>
    public KafkaClient CreateClient<TConfig>(Output output, ClientWarnings? warnings = null) where TConfig : ClientConfig, new()
    {
        (TConfig config, List<string> ignored) = CreateConfig<TConfig>();
        ignored.ForEach(output.Warn);
        return new KafkaClient(config, new KafkaClientOptions { LoggerFactory = warnings ?? new ClientWarnings(output) });
    }

    /// <summary>Returns the settings for one kind of client, and a warning for each that is unknown.</summary>
    public (TConfig Config, List<string> Warnings) CreateConfig<TConfig>() where TConfig : ClientConfig, new()
    {
        List<string> warnings = [];
        var config = new TConfig();
        foreach ((string name, string value) in _values)
        {
            try
            {
                if (name == "partitioner.class" && value.Trim() == JavaRoundRobin) config.Set("partitioner", "round_robin");
                else config.Set(name, value);
            }
            catch (ConfigException e)
            {
                ConfigProblem problem = e.Problems[0];
                if (problem.Id == UnknownSetting) warnings.Add($"{problem.Message} It is ignored. {problem.Suggestion}".TrimEnd());
            }
        }
        return (config, warnings);
    }
}
