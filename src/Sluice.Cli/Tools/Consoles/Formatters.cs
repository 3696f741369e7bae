using Sluice.Cli.Clients;
using Sluice.Cli.Terminals;

namespace Sluice.Cli.Tools.Consoles;

/// <summary>Kafka's built-in formatters by the names of their Java classes.</summary>
internal static class Formatters
{
    public const string Default = $"{Package}DefaultMessageFormatter";

    private const string Package = "org.apache.kafka.tools.consumer.";

    /// <summary>Returns how a formatter is made from its properties, or null if there is none with that name.</summary>
    public static Func<ClientProperties, IRecordFormatter>? Find(string name, Output warnings) => name switch
    {
        // The logging formatter adds only log lines of a level that Kafka's tools don't show.
        Default or $"{Package}LoggingMessageFormatter" => properties => new DefaultFormatter(properties, warnings),
        $"{Package}NoOpMessageFormatter" => static _ => new SilentFormatter(),
        _ => null,
    };

    private sealed class SilentFormatter : IRecordFormatter
    {
        public void Write(in ConsumeResult<byte[]?, byte[]?> record, OutputBuffer output)
        {
        }
    }
}
