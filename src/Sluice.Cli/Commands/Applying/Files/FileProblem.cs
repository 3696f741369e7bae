namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Why a file can't be applied.</summary>
/// <param name="Line">The line, counted from 1, or 0 if the problem is about something that the file leaves out.</param>
/// <param name="Message">What is wrong, and what to do.</param>
/// <param name="Code">The exit code.</param>
internal sealed record FileProblem(int Line, string Message, int Code = ExitCode.Usage)
{
    public string Format(string file) => Line > 0 ? $"{file}:{Line}: {Message}" : $"{file}: {Message}";
}
