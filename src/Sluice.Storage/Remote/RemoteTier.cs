using Sluice.Storage.Logs;

namespace Sluice.Storage.Remote;

/// <summary>The part of a store that belongs to one cluster, as one node uses it. Any lane that may wait can use it.</summary>
public sealed class RemoteTier(IRemoteStore store, string clusterId, long cacheBytes)
{
    /// <summary>How many chunks may be loaded at once. With more, they would push each other out of the cache.</summary>
    public int MaxReads => (int)Math.Max(1, cacheBytes / ChunkEntry.TargetBytes / 2);

    internal IRemoteStore Store => store;

    internal RemoteCache Cache { get; } = new(cacheBytes);

    /// <summary>Connects a log with its objects. It does not use the store. Not under any lock.</summary>
    public RemoteLog Open(PartitionLog log, Uuid topicId) =>
        log.OpenRemote(new PartitionObjects(this, ObjectNames.FolderOf(clusterId, log.Partition, topicId)));

    /// <summary>
    /// Deletes the objects of topics that no longer exist. An object stays if its author had newer metadata, because then its topic may
    /// only be unknown here.
    /// </summary>
    /// <param name="metadataOffset">The offset of the metadata image that <paramref name="exists"/> uses.</param>
    /// <param name="exists">Tells whether a topic has this id.</param>
    /// <returns>The number of deleted objects.</returns>
    public int DeleteUnknownTopics(long metadataOffset, Func<Uuid, bool> exists)
    {
        IEnumerable<string> keys =
            from partition in store.List($"{clusterId}/")
            where ObjectNames.ParseTopicId(partition.Name) is { } id && !exists(id)
            let folder = $"{clusterId}/{partition.Name}"
            from entry in store.List(folder)
            where ObjectNames.ParseAuthor(entry.Name)?.MetadataOffset <= metadataOffset
            select folder + entry.Name;
        int count = 0;
        foreach (string key in keys)
        {
            store.Delete(key);
            count++;
        }

        return count;
    }
}
