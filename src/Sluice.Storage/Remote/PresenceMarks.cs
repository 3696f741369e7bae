namespace Sluice.Storage.Remote;

/// <summary>Reads and writes the <see cref="PresenceMark"/>s of a cluster. Calls block, and throw <see cref="IOException"/>.</summary>
internal sealed class PresenceMarks(IRemoteStore store, string folder)
{
    /// <summary>Enough for a million topics.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>Returns the marks with their sizes.</summary>
    public Dictionary<PresenceMark, long> List()
    {
        Dictionary<PresenceMark, long> marks = [];
        foreach ((string name, long bytes) in store.List(folder))
        {
            if (PresenceMark.Parse(name) is { } mark) marks[mark] = bytes;
        }

        return marks;
    }

    /// <summary>Returns null if the mark is gone or damaged, or has grown since it was listed.</summary>
    public PresenceContent? Read(PresenceMark mark, long listedBytes)
    {
        if (listedBytes is <= 0 or > MaxBytes) return null;
        byte[] bytes = new byte[listedBytes];
        try
        {
            return PresenceMark.ReadContent(bytes.AsSpan(0, store.Read(folder + mark, 0, bytes)));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public void Write(PresenceMark mark, long count, ReadOnlySpan<Uuid> topics)
    {
        using var content = new MemoryStream(PresenceMark.WriteContent(count, topics));
        store.Write(folder + mark, content);
    }

    public void Delete(PresenceMark mark) => store.Delete(folder + mark);
}
