using Sluice.Storage.Directories;
using static Sluice.OperationsTests.References.Markdown;

namespace Sluice.OperationsTests.References;

/// <summary>Writes <c>docs/reference/files.md</c>.</summary>
internal static class FilesPage
{
    public static Markdown Write()
    {
        var page = new Markdown("The files in a log directory", nameof(DataFiles));
        page.Add($"""
            A Sluice log directory contains Kafka's files, in Kafka's formats, and some files that only Sluice uses.
            In the file names on this page, a word in capitals, such as `OFFSET`, is a placeholder for a number.

            While Sluice is writing, replacing or deleting a file, the file's name may have one of these temporary suffixes:
            {List(DataFiles.StageSuffixes)}.
            **Don't delete a file just because it has one of these suffixes.** One file that Sluice needs has such a suffix permanently:
            `replication-offset-checkpoint.tmp`.
            On Windows, Sluice also adds the prefix `{DataFiles.AsidePrefix}` to the name of a deleted or replaced file
            that is still being read.
            """);
        AddPlace(page, "The directory itself", DataFiles.InDirectory, """
            Don't start Apache Kafka on a log directory that a running Sluice node is using. The `.lock` file won't protect the node,
            because Kafka writes to `__cluster_metadata-0` before it checks the lock, and that write makes Sluice exit.

            [After a power cut](../concepts/durability.md#after-a-power-cut), start Sluice on the directory before you run Kafka on it.
            The newest records may exist only in Sluice's journal file, which Kafka can't read. Sluice replays the journal when it starts.
            """);
        AddPlace(page, "The folder of a replica", DataFiles.InReplica, """
            Each replica has a folder named `TOPIC-PARTITION`. The folder's name ends in `-future` while the broker is copying the replica
            from another log directory, and in `-delete` once the replica has been deleted. The suffix `-stray` marks a folder that the
            broker no longer uses but keeps, because you may still need its records. For example, a folder becomes stray if the cluster's
            metadata doesn't list its topic.
            """);
        AddPlace(page, "The metadata log", DataFiles.InMetadataLog, """
            The folder `__cluster_metadata-0` holds the cluster's metadata, such as its topics and settings.
            If you set `metadata.log.dir`, the folder is in that directory.
            The folder contains the same kinds of files as a replica's folder, plus the files in the tables below.
            If the files are corrupt, see [damaged metadata](../recover/quorum.md#damaged-metadata).
            """);
        return page;
    }

    private static void AddPlace(Markdown page, string title, DataFile[] files, string introduction)
    {
        page.Add($"## {title}");
        page.Add(introduction);
        page.AddTable(
            ["Kafka's file", "What it is"],
            from file in files where file.Loss is null select new[] { List(file.Names), file.Content });
        page.AddTable(
            ["Sluice's file", "What it is", "If it is lost", "Apache Kafka"],
            from file in files where file.Loss is not null select new[] { List(file.Names), file.Content, file.Loss, file.InKafka });
    }

    private static string List(string[] names) => string.Join(", ", names.Select(Code));
}
