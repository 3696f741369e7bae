using System.Globalization;
using System.Text;
using Sluice.Storage.Disks;

namespace Sluice.Storage.Checkpoints;

/// <summary>
/// Reads and writes <c>partition.metadata</c>, which holds the id of the partition's topic. It tells the directory from one that an earlier
/// topic with the same name left behind. The whole file is <c>version: 0\ntopic_id: </c> and 22 characters of base64url, without a line
/// end.
/// </summary>
internal sealed class PartitionMetadataFile(IDisk disk, string path)
{
    /// <summary>Name of the file in the partition's directory.</summary>
    public const string Name = "partition.metadata";

    /// <summary>The path of the file. It changes when the partition's directory is renamed.</summary>
    public string Path { get; set; } = path;

    /// <summary>Returns the topic's id, or null if the file does not exist. Throws <see cref="CheckpointFormatException"/>.</summary>
    public Uuid? Read()
    {
        byte[]? content = AtomicFile.Read(disk, Path, AtomicFile.MaxSmallBytes);
        if (content is null) return null;
        string[] lines = Encoding.UTF8.GetString(content).Split('\n', StringSplitOptions.TrimEntries);
        string version = Value(lines, 0, "version");
        if (!int.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out int number))
        {
            throw new CheckpointFormatException(Path, $"\"{version}\" is no version");
        }

        if (number != 0) throw new CheckpointFormatException(Path, $"its version is {number}, expected 0");
        string text = Value(lines, 1, "topic_id");
        if (!Uuid.TryParse(text, out Uuid id) || id.IsZero)
        {
            throw new CheckpointFormatException(Path, $"\"{text}\" is no topic id");
        }

        return id;
    }

    /// <summary>Writes the file without waiting for the disk. The first flush of the log makes it durable.</summary>
    public void WriteUnsynced(Uuid topicId)
    {
        disk.DeleteFile(Path);
        using IDiskFile file = disk.Open(Path, DiskOpenMode.CreateNew);
        file.WriteAt(0, Content(topicId));
    }

    /// <summary>Makes durable what an earlier process has written.</summary>
    public void FlushAgain()
    {
        using IDiskFile file = disk.Open(Path, DiskOpenMode.ReadWrite);
        file.FlushAgain(0);
    }

    /// <summary>Lets the next flush write the file, even if that of an earlier process has failed.</summary>
    internal void WriteAgain()
    {
        using IDiskFile file = disk.Open(Path, DiskOpenMode.ReadWrite);
        file.WriteAgain(0);
    }

    private static byte[] Content(Uuid topicId)
    {
        Sluice.Base.Check.That(!topicId.IsZero);
        return Encoding.ASCII.GetBytes($"version: 0\ntopic_id: {topicId}");
    }

    private string Value(string[] lines, int line, string key)
    {
        string[] parts = line < lines.Length ? lines[line].Split(": ", 2) : [];
        if (parts.Length == 2 && parts[0] == key) return parts[1];
        throw new CheckpointFormatException(Path, $"line {line + 1} is not \"{key}: …\"");
    }
}
