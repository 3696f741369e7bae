using System.CommandLine;
using System.Text;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Inspection.DeadLetters;

namespace Sluice.Cli.Commands.DeadLetters;

/// <summary><c>sluice dlt show</c>.</summary>
internal sealed class DltShow : FriendlyCommand
{
    private const int DefaultCount = 20;
    private const int MaxRows = 100_000;
    private const long MaxBytes = 64 << 20;

    private readonly Argument<string> _topic = DltCommands.CreateTopicArgument();

    private readonly Option<long?> _count = new("--count", "-n")
    {
        HelpName = "N", Description = $"Shows at most so many records. Default: {DefaultCount}.",
    };

    private readonly Option<bool> _all = new("--all", "-a") { Description = "Also shows the records that were replayed." };

    public DltShow()
        : base("show", "Shows the waiting records, where they come from, and why they failed.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_topic);
        Add(_count);
        Add(_all);
        Remarks = "Keys and values are shown as text. 'sluice consume TOPIC --json' prints their exact bytes, and all headers.";
        Examples =
        [
            new("See what has failed", "sluice dlt show orders.shipping.DLT"),
            new("See the first record in full, with its group, time and stack trace", "sluice dlt show orders.shipping.DLT -n 1 -o json"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        long count = Math.Min(DltCommands.ReadCount(run, _count) ?? DefaultCount, MaxRows);
        await using KafkaClient client = await run.ConnectAsync();
        DeadLetterTopic topic = await DeadLetterTopic.FindAsync(client.Admin, run.Get(_topic));
        if (run.Get(_all)) topic = topic.Rewind();
        string[] columns = ["partition", "offset", "origin", "key", "value", "error", "message"];
        if (run.Format is OutputFormat.Json or OutputFormat.Jsonl or OutputFormat.Csv)
            columns = [.. columns, "group", "attempts", "failedAt", "stackTrace"];
        var table = new Table(columns);
        long bytes = 0;
        bool hasMore = false;
        var originals = new RecordLookup(client.Admin);
        await foreach (DeadLetter letter in topic.ReadAsync(client))
        {
            hasMore = table.Rows.Count == count || bytes > MaxBytes;
            if (hasMore) break;
            if (!letter.HasContent) await letter.FindOriginalAsync(originals, CancellationToken.None);
            table.Add(Describe(letter)[..columns.Length]);
            bytes += letter.Size;
        }
        run.Print(table);
        string advice = bytes > MaxBytes || count == MaxRows ? "'sluice consume' prints any number." : "-n shows more.";
        if (hasMore) run.Say($"That is {table.Rows.Count} of {HumanText.FormatCount(topic.WaitingCount, "record")}. {advice}");
        if (table.Rows.Count == 0) run.Say($"No records are waiting.{(topic.ReplayedCount > 0 ? " --all shows the replayed ones." : "")}");
        return ExitCode.Ok;
    }

    private static Cell[] Describe(DeadLetter letter) =>
    [
        letter.Record.Partition,
        letter.Record.Offset.Value,
        letter.OriginalTopic is { } topic ? $"{topic}/{letter.OriginalPartition}/{letter.OriginalOffset}".TrimEnd('/') : null,
        Shorten(Decode(letter.Content.Key), 20),
        Shorten(Decode(letter.Content.Value), 40),
        (Cell)letter.ErrorType with { Text = letter.ErrorType?.Split('.')[^1] },
        Shorten(letter.ErrorMessage, 80),
        letter.Group,
        letter.Attempts,
        Cell.Time(letter.FailedAt),
        letter.StackTrace,
    ];

    private static string? Decode(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    /// <summary>People see the beginning of a long text, and programs all of it.</summary>
    private static Cell Shorten(string? text, int length) =>
        (Cell)text with { Text = text?.Length > length ? string.Concat(text.EnumerateRunes().Take(length - 1)) + "…" : null };
}
