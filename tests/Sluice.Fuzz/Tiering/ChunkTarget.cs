using Sluice.Fuzz.Batches;
using Sluice.Fuzz.Engine;
using Sluice.Storage.Remote;
using Sluice.Storage.Segments;

namespace Sluice.Fuzz.Tiering;

/// <summary>Batches from the store. A processor loop searches them, where an exception would end the node.</summary>
internal sealed class ChunkTarget(string name) : BatchRunTarget(name)
{
    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        meter.Begin();
        using var chunk = new RemoteChunk(input.Length, [new(1, 5, 50, -1)]);
        input.CopyTo(chunk.Bytes);
        chunk.BuildIndex();
        foreach (long offset in (ReadOnlySpan<long>)[0, 40, 100, 200, long.MaxValue])
        {
            if (!chunk.TryFind(offset, out BatchEntry batch)) continue;
            if (batch.LastOffset < offset || batch.Size <= 0 || batch.End > input.Length) throw new FuzzFinding($"{batch} is wrong");
            chunk.CollectAborted(offset, batch.End, []);
            meter.Accept();
            meter.NoteSize(batch.Position);
        }
        meter.End();
    }
}
