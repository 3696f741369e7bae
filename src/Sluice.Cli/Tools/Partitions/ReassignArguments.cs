using System.Globalization;
using System.Numerics;
using System.Text;
using Sluice.Cli.Clients;
using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Partitions;

/// <summary>
/// Reads the values of the flags of <c>kafka-reassign-partitions</c>. Unlike other tools, it prints a wrong value as an exception to
/// standard output, so all members throw a <see cref="JavaException"/>.
/// </summary>
internal sealed class ReassignArguments(ToolArguments arguments)
{
    public bool Has(string flag) => arguments.Has(flag);

    public string ReadText(string flag)
    {
        try
        {
            return arguments.Value(flag) ?? "";
        }
        catch (ToolUsageException e)
        {
            throw new JavaException("joptsimple.MultipleArgumentsForOptionException", e.Message);
        }
    }

    public long ReadNumber(string flag)
    {
        string text = ReadText(flag);
        try
        {
            return Parse<long>(text);
        }
        catch (JavaException e)
        {
            var cause = new JavaException("joptsimple.internal.ReflectionException", e.Headline, e);
            string message = $"Cannot parse argument '{text}' of option {flag}";
            throw new JavaException("joptsimple.OptionArgumentConversionException", message, cause);
        }
    }

    public int[] ReadBrokers(string flag) => [.. JavaStrings.Split(ReadText(flag), ',').Select(Parse<int>)];

    public string ReadFile(string flag)
    {
        string path = ReadText(flag);
        try
        {
            return Encoding.UTF8.GetString(InputFile.ReadAllBytes(path));
        }
        catch (CommandFailedException e)
        {
            throw new JavaException("java.io.IOException", $"Unable to read file {path}", ExplainFile(path, e));
        }
    }

    public KafkaClient CreateClient(Output output)
    {
        string config = ReadText(ToolClient.CommandConfig.Name);
        string address = Has(ToolClient.BootstrapServer.Name) ? ToolClient.BootstrapServer.Name : ToolClient.BootstrapController.Name;
        if (ReadText(address).Length == 0) throw new ToolUsageException($"Option {address} requires an argument");
        try
        {
            ClientProperties properties = ToolClient.ReadProperties(arguments).SetDefault("client.id", "reassign-partitions-tool");
            return properties.CreateClient<ClientConfig>(output);
        }
        catch (CommandFailedException e)
        {
            throw ExplainFile(config, e);
        }
        catch (ConfigException e)
        {
            ConfigProblem problem = e.Problems[0];
            string message = problem.Key.StartsWith("bootstrap.", StringComparison.Ordinal)
                ? $"Invalid url in bootstrap.servers: {problem.Value}"
                : problem.Message;
            var cause = new JavaException("org.apache.kafka.common.config.ConfigException", message, e);
            throw new JavaException("org.apache.kafka.common.KafkaException", "Failed to create new KafkaAdminClient", cause);
        }
    }

    private static T Parse<T>(string text) where T : struct, IBinaryInteger<T> =>
        T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out T number)
            ? number
            : throw new JavaException("java.lang.NumberFormatException", $"For input string: \"{text}\"");

    private static JavaException ExplainFile(string path, Exception cause) =>
        Directory.Exists(path) ? new("java.io.IOException", "Is a directory", cause)
        : new($"java.nio.file.{(File.Exists(path) ? "AccessDenied" : "NoSuchFile")}Exception", path, cause);
}
