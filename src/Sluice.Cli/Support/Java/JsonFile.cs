namespace Sluice.Cli.Support.Java;

/// <summary>Reads the JSON files of Kafka's tools, and says on standard error what Kafka's words leave out.</summary>
internal static class JsonFile
{
    /// <summary>Returns the text for <see cref="JavaJson.Parse"/>, whose messages have the line and the cause, but not the file.</summary>
    public static string Read(string path, Output output)
    {
        string text = InputFile.ReadText(path);
        try
        {
            ReadOnlySpan<char> rest = text.AsSpan(JsonSyntax.Measure(text)).TrimStart();
            int line = text[..^rest.Length].ReplaceLineEndings("\n").AsSpan().Count('\n') + 1;
            if (!rest.IsEmpty) output.Warn($"{path}:{line}: the JSON has ended before this, so the rest is ignored. Write one document.");
        }
        catch (JavaException)
        {
            output.Fail($"{path} is not valid JSON.");
        }
        return text;
    }
}
