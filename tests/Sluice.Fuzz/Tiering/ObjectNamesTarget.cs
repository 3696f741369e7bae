using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Security;
using Sluice.Storage.Remote;

namespace Sluice.Fuzz.Tiering;

/// <summary>A listing of the store, with a name in each line. What was read must keep its name, or it can't be deleted.</summary>
internal sealed class ObjectNamesTarget(string name) : TextTarget(
    name,
    $"{Zeros}00_{Zeros}10_1_7_1_5_100_200_9.segment\n¦",
    $"{Zeros}10¦{Offsets}", "_", $"{Zeros}20¦{Offsets}", Number, Number, Number, Number, Number, $"_200¦{Number}", Number,
    ".segment\n¦.done\n¦.start\n",
    $"{Zeros}05¦{Offsets}", Number, Number, ".start\n",
    "orders-¦-¦", "AAAAAAAAAAcAAAAAAAAACA¦----------------------¦A", "-0/¦-/¦-0")
{
    private const string Zeros = "000000000000000000";
    private const string Offsets = $"{Zeros}00¦{Zeros}15¦-{Zeros}01¦09223372036854775807¦5¦+5";
    private const string Number = "_1¦_0¦_-1¦_01¦_2147483647¦_4294967297¦_9223372036854775807¦_-9223372036854775808¦_¦";

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        string[] names = Encoding.UTF8.GetString(input).Split('\n');
        RemoteEntry[] entries = [.. names.Union(names.Select(static one => one.Replace(".segment", ".done", StringComparison.Ordinal)))
            .Select(static one => new RemoteEntry(one, 200))];
        meter.Begin();
        var listing = new RemoteListing(entries, new RemoteListing(entries, before: null));
        var chain = new RemoteChain(listing, new Lineage([new(1, 0), new(2, 20)], 0, 30), logVersion: 0);
        meter.NoteSize(names.Count(static one => ObjectNames.ParseTopicId(one) is not null || ObjectNames.ParseAuthor(one) is not null));
        meter.End();
        meter.Note(chain.ReadableEnd);
        meter.NoteSize(listing.Incomplete.Count);
        if (chain.Count > 0) meter.Accept();
        if (listing.Complete.Select(static one => one.Name + ObjectNames.Segment).Concat(listing.Starts.Select(static one => $"{one}"))
            .Except(names).Any()) throw new FuzzFinding("a name is written otherwise than read");
        for (long offset = 0; offset < chain.CopiedEnd; offset++)
        {
            if (chain.Find(offset)?.Segment.Name is not { } found || offset < found.BaseOffset || offset >= found.EndOffset)
                throw new FuzzFinding($"offset {offset} counts as copied, but no segment has it");
        }
    }
}
