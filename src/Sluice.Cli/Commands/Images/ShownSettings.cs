using System.Diagnostics;
using Sluice.Cli.Hosting.Images;

namespace Sluice.Cli.Commands.Images;

/// <summary>Writes the variables into a marked file, at the stage at which another image does, so that a script can edit them.</summary>
internal static class ShownSettings
{
    /// <summary>Returns why the file can't be written, or null. Edits of the variables that were written before are undone.</summary>
    public static string? Write(string path)
    {
        if (!ImageFiles.IsMarked(path)) return null;
        var container = new LocalContainer();
        (byte[] content, byte[] shown) =
            new EditedFile(container, path, InputFile.ReadAllBytes(path)).Show(ImageVariables.Read(container));
        try
        {
            // A crash between the two must not leave a list of lines that seem to be deleted.
            Replace(path, content, path);
            Replace(EditedFile.ShownPath(path), shown, path);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"The variables can't be written to {path}, so scripts don't find them there. {e.Message}";
        }
    }

    /// <summary>The file gets the owner and mode of <paramref name="model"/>, because root may prepare it for the node's user.</summary>
    public static void Replace(string path, byte[] content, string model)
    {
        // A copy has the mode of its source, whatever the umask.
        File.Delete($"{path}.new");
        File.Copy(model, $"{path}.new");
        File.WriteAllBytes($"{path}.new", content);
        if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess)
        {
            // .NET has no call for this. If root may not give files away, the mode still lets others read.
            using var chown = Process.Start("/bin/chown", ["-f", $"--reference={model}", $"{path}.new"]);
            chown.WaitForExit();
        }
        File.Move($"{path}.new", path, overwrite: true);
    }
}
