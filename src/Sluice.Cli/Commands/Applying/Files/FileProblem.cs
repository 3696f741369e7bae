namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Why a file can't be applied.</summary>
/// <param name="Place">Where the mistake is.</param>
/// <param name="Message">What is wrong, and what to do.</param>
/// <param name="Code">The exit code.</param>
internal sealed record FileProblem(Place Place, string Message, int Code = ExitCode.Usage);
