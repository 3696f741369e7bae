using Sluice.Cli.Hosting.Images;

namespace Sluice.Cli.Commands.Images;

/// <summary>Writes the variables into a marked file, at the stage at which another image does, so that a script can edit them.</summary>
internal static class ShownSettings
{
    /// <summary>Returns why the file can't be written, or null. A container that starts again keeps the file as it was edited.</summary>
    public static string? Write(string path)
    {
        if (!ImageFiles.IsMarked(path) || File.Exists(EditedFile.ShownPath(path))) return null;
        var container = new LocalContainer();
        (byte[] content, byte[] shown) =
            new EditedFile(container, path, InputFile.ReadAllBytes(path)).Show(ImageVariables.Read(container));
        try
        {
            // A crash between the two must not leave a list of lines that seem to be deleted.
            Replace(path, content);
            Replace(EditedFile.ShownPath(path), shown);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"The variables can't be written to {path}, so scripts don't find them there. {e.Message}";
        }
    }

    private static void Replace(string path, byte[] content)
    {
        // The variables may have passwords.
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        using (var file = new FileStream($"{path}.new", options)) file.Write(content);
        File.Move($"{path}.new", path, overwrite: true);
    }
}
