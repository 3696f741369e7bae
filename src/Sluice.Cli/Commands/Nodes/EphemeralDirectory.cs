namespace Sluice.Cli.Commands.Nodes;

/// <summary>A new temporary directory that is deleted when it is disposed.</summary>
internal sealed class EphemeralDirectory : IDisposable
{
    /// <summary>The absolute path.</summary>
    public string Path { get; } = Create();

    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The system cleans its temporary directories, so this is no reason to fail.
        }
    }

    private static string Create()
    {
        try
        {
            return Directory.CreateTempSubdirectory("sluice-").FullName;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"Cannot create a directory in {System.IO.Path.GetTempPath()}: {e.Message}");
        }
    }
}
