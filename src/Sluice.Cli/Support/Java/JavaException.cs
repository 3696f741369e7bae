using System.Text.Json;

namespace Sluice.Cli.Support.Java;

/// <summary>A failure that Kafka's tool prints as an exception of Java, with its class and its causes.</summary>
/// <param name="className">The full name of the class.</param>
/// <param name="message">Java's message.</param>
/// <param name="cause">Only another <see cref="JavaException"/> is printed as the cause.</param>
internal sealed class JavaException(string className, string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The value in a JSON file that is wrong, if that is the failure.</summary>
    public JsonElement WrongValue { get; init; }

    /// <summary>The class and the message.</summary>
    public string Headline => $"{className}: {Message}";

    /// <summary>Java's stack trace without the frames. It ends with a line break.</summary>
    public string Trace => InnerException is JavaException inner ? $"{Headline}\nCaused by: {inner.Trace}" : $"{Headline}\n";

    /// <summary>Returns what a failed call of Java's admin client throws.</summary>
    public static JavaException OfCall(ErrorCode code, string message, Exception? cause = null)
    {
        string name = cause is KafkaAuthenticationException refusal ? JavaErrorNames.ClassOf(refusal.Error) : JavaErrorNames.ClassOf(code);
        var failure = new JavaException(name, message, cause);
        return new JavaException("java.util.concurrent.ExecutionException", failure.Headline, failure);
    }
}
