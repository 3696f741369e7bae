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
            The files have Kafka's formats, and Sluice adds some of its own. In the name of a file, a word in capitals stands for a number.
            While a file is being written, replaced or deleted, its name ends in one of {List(DataFiles.StageSuffixes)}.
            **Don't delete files by such an ending:** two of Sluice's lasting files have one too.
            On Windows, a deleted or replaced file that is still being read also gets `{DataFiles.AsidePrefix}` before its name.
            """);
        AddPlace(page, "The directory itself", DataFiles.InDirectory, """
            Don't start Apache Kafka on a directory that is in use. It writes to `__cluster_metadata-0` before it looks at `.lock`, which
            ends the running Sluice. [After a power cut](../concepts/durability.md#after-a-power-cut), start Sluice first.
            """);
        AddPlace(page, "The folder of a replica", DataFiles.InReplica, """
            Its name is `TOPIC-PARTITION`. It ends in `-future` while the replica is being moved here, in `-delete` after a deletion, and in
            `-stray` if the node has set it aside.
            """);
        AddPlace(page, "The metadata log", DataFiles.InMetadataLog, """
            `__cluster_metadata-0` has topics, settings and all else that the controller knows. It is in `metadata.log.dir` if that is set,
            and has these files besides those of a replica. See also [damaged metadata](../recover/quorum.md#damaged-metadata).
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
