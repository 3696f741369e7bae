namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Ends the reading of one entry of a file, or of all of it.</summary>
internal sealed class FileProblemException(Place place, string message) : Exception(message)
{
    public FileProblem Problem => new(place, Message);
}
