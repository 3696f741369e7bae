using System.Text;
using Microsoft.Extensions.Logging;
using Sluice.Security;
using Sluice.Security.Tls;

namespace Sluice.Logins;

/// <summary>The TLS settings of a client. They are loaded again when one of their files has changed. Any thread may use them.</summary>
internal sealed class ClientCertificates
{
    /// <summary>librdkafka's settings that name a PEM file, each with the setting of Java that takes its text.</summary>
    private static readonly (string File, string Text, string Type)[] PemFiles =
    [
        ("ssl.ca.location", "ssl.truststore.certificates", "ssl.truststore.type"),
        ("ssl.certificate.location", "ssl.keystore.certificate.chain", "ssl.keystore.type"),
        ("ssl.key.location", "ssl.keystore.key", "ssl.keystore.type"),
    ];

    private readonly SecurityConfig _config;
    private readonly ILogger _log;
    private readonly Lock _lock = new(); // for everything below
    private Dictionary<string, byte[]> _files = [];
    private TlsClientSettings _settings;

    /// <exception cref="SecurityConfigException">A setting or a file can't be used.</exception>
    public ClientCertificates(SecurityConfig config, ILogger log)
    {
        (_config, _log) = (config, log);
        _settings = Load();
    }

    /// <summary>Returns the settings for a new connection. It reads files, and so it may block.</summary>
    public TlsClientSettings Refresh()
    {
        try
        {
            lock (_lock)
            {
                if (_files.Any(file => !_config.ReadFile(file.Key).AsSpan().SequenceEqual(file.Value))) _settings = Load();
                return _settings;
            }
        }
        catch (Exception failure) when (failure is SecurityConfigException or IOException)
        {
            // A certificate and its key are not replaced in the same moment.
            _log.CertificatesNotRenewed(failure.Message);
            lock (_lock) return _settings;
        }
    }

    private TlsClientSettings Load()
    {
        Dictionary<string, byte[]> files = [];
        SecurityConfig config = _config with { ReadFile = path => files[path] = _config.ReadFile(path) };
        Dictionary<string, string> translated = Translate(config);
        try
        {
            var loaded = TlsClientSettings.Load(config with { Find = name => translated.GetValueOrDefault(name) ?? _config.Find(name) });
            _files = files;
            return loaded;
        }
        catch (SecurityConfigException wrong)
        {
            throw new SecurityConfigException(UseGivenNames(wrong.Setting), UseGivenNames(wrong.Message));
        }
    }

    /// <summary>Returns the settings of Java that say the same as those of librdkafka.</summary>
    private static Dictionary<string, string> Translate(SecurityConfig config)
    {
        Dictionary<string, string> translated = [];
        foreach ((string file, string text, string type) in PemFiles)
        {
            try
            {
                // "probe" stands for the authorities of the operating system, which are the default here.
                if (config.Find(file) is { Length: > 0 } path and not "probe")
                    translated[text] = Encoding.UTF8.GetString(config.ReadFile(path));
            }
            catch (IOException failure)
            {
                throw new SecurityConfigException(file, $"The file of {file} can't be read: {failure.Message}");
            }
            // An empty text would count as not set, and the client would trust other authorities than it should.
            if (translated.GetValueOrDefault(text)?.Trim() is "") throw new SecurityConfigException(file, $"The file of {file} is empty.");
            if (translated.ContainsKey(text) || config.Find(text) is { Length: > 0 }) translated[type] = "PEM";
        }
        return translated;
    }

    private string UseGivenNames(string message) => PemFiles.Where(one => _config.Find(one.File) is not null)
        .Aggregate(message, static (text, one) => text.Replace(one.Text, one.File, StringComparison.Ordinal));
}
