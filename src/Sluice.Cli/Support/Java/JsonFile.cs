using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Sluice.Cli.Support.Java;

/// <summary>Reads the JSON files of Kafka's tools, and says on standard error what Kafka's words leave out.</summary>
internal sealed class JsonFile(string path, string text, Output output)
{
    private JsonElement? _root;

    /// <summary>Names the file if its syntax is wrong. The messages of <see cref="Parse"/> have only the line and the cause.</summary>
    public static JsonFile Read(string path, Output output)
    {
        string text = InputFile.ReadText(path);
        try
        {
            ReadOnlySpan<char> rest = text.AsSpan(JsonSyntax.Measure(text)).TrimStart();
            int line = CountLines(text[..^rest.Length]);
            if (!rest.IsEmpty) output.Warn($"{path}:{line}: the JSON has ended before this, so the rest is ignored. Write one document.");
        }
        catch (JavaException)
        {
            output.Fail($"{path} is not valid JSON.");
        }
        return new JsonFile(path, text, output);
    }

    /// <exception cref="JavaException">The text is empty or not JSON.</exception>
    public JsonElement Parse() => _root ??= JavaJson.Parse(text);

    /// <summary>Returns what a reader makes of this file. If that fails for a value, its line is named first.</summary>
    public T ReadWith<T>(Func<JsonFile, T> reader)
    {
        try
        {
            return reader(this);
        }
        catch (JavaException e) when (e.WrongValue.ValueKind != JsonValueKind.Undefined)
        {
            ReadOnlySpan<byte> whole = JsonMarshal.GetRawUtf8Value(Parse());
            if (!whole.Overlaps(JsonMarshal.GetRawUtf8Value(e.WrongValue), out int offset)) throw;
            string spaces = text[..^text.AsSpan().TrimStart().Length];
            output.Fail($"{path}:{CountLines(spaces + Encoding.UTF8.GetString(whole[..offset]))}: {e.Message}");
            throw;
        }
    }

    private static int CountLines(string start) => start.ReplaceLineEndings("\n").AsSpan().Count('\n') + 1;
}
