using System.Runtime.InteropServices;
using System.Text;

namespace Sluice.Cli.Support.Terminals;

/// <summary>
/// Opens the standard streams on Windows so that they carry UTF-8, as everywhere else. Files and pipes get the bytes as they are. A console
/// gets UTF-16, which needs no code page: changing that would outlast the program.
/// </summary>
internal static partial class WindowsTerminal
{
    public const int OutStream = -11;
    public const int ErrorStream = -12;

    private const int InterpretsEscapes = 4;

    public static Stream OpenInput()
    {
        if (Console.IsInputRedirected) return Console.OpenStandardInput();
        Console.InputEncoding = Encoding.Unicode;
        return new TypedLines(new StreamReader(Console.OpenStandardInput(), Encoding.Unicode, detectEncodingFromByteOrderMarks: false));
    }

    public static Stream OpenOutput(int stream, bool ignoresClosedPipe)
    {
        nint handle = GetStdHandle(stream);
        if (!GetConsoleMode(handle, out int mode)) return new WindowsOutputStream(handle) { IgnoresClosedPipe = ignoresClosedPipe };

        // Without this, the older kind of window prints the codes for colours and the cursor as text.
        _ = SetConsoleMode(handle, mode | InterpretsEscapes);
        Console.OutputEncoding = Encoding.Unicode;
        Stream console = stream == OutStream ? Console.OpenStandardOutput() : Console.OpenStandardError();
        return Encoding.CreateTranscodingStream(console, Encoding.Unicode, Encoding.UTF8);
    }

    /// <inheritdoc cref="UnixTerminal.OpenWriter"/>
    public static TextWriter OpenWriter(int stream) => TextWriter.Synchronized(
        new StreamWriter(OpenOutput(stream, ignoresClosedPipe: true), new UTF8Encoding(false)) { AutoFlush = true });

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetConsoleMode(nint handle, out int mode);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetConsoleMode(nint handle, int mode);
}
