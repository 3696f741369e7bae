using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Sluice;

namespace Samples;

/// <summary>Explains the usual mistakes at the start of a sample.</summary>
internal static class Usage
{
    private const string Help = """
        Options:
          --load                        start the load at once
          --rate NUMBER                 the requests per second of that load (only EventSourcing)
          --kafka HOST:PORT             use this broker, and don't start one
          --postgres "Host=HOST;..."    use this PostgreSQL in place of SQLite
          --data DIRECTORY              keep the files of the broker and of SQLite there
          --urls http://localhost:5001  serve the page there
          --Section:Key VALUE           any setting of .NET's configuration
        """;

    private static readonly string[] Options = ["--load", "--rate", "--kafka", "--postgres", "--data", "--urls", "--environment"];

    /// <summary>Ends the process if an option is wrong. .NET would ignore it, and after a misspelled --data, the data is deleted.</summary>
    public static void Check(string[] args)
    {
        if (args.Any(static word => word is "--help" or "-h")) Exit(0, Help);
        for (int i = 0; i < args.Length; i++)
        {
            string name = args[i].Split('=')[0];
            if (!Options.Contains(name) && !(IsOption(name) && name.Contains(':', StringComparison.Ordinal)))
                Exit(2, $"There is no option {name}.\n{Help}");
            if (name != args[i] || name == "--load") continue;
            if (++i == args.Length || IsOption(args[i])) Exit(2, $"{name} needs a value.\n{Help}");
        }
    }

    /// <summary>Gives advice in place of a stack trace. Other failures end the process as usual.</summary>
    public static void OnUnhandledException(object sender, UnhandledExceptionEventArgs unhandled)
    {
        var failure = (Exception)unhandled.ExceptionObject;
        string? advice = failure switch
        {
            { InnerException: AddressInUseException } => "Stop the other program, or add --urls http://localhost:5001.",
            DbException => "Check that the database of --postgres runs and accepts the login, or that --data can be written.",
            IOException or UnauthorizedAccessException => "Check that --data can be written, and that no other sample uses it.",
            ConfigException or KafkaException or FormatException => "--help lists the options.",
            _ => null,
        };
        if (advice is not null) Exit(1, $"The sample can't run: {failure.Message}\n{advice}");
    }

    private static bool IsOption(string word) => word.StartsWith("--", StringComparison.Ordinal);

    [DoesNotReturn]
    private static void Exit(int code, string text)
    {
        (code == 0 ? Console.Out : Console.Error).WriteLine(text);
        Environment.Exit(code);
    }
}
