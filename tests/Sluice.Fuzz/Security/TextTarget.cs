using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security;

namespace Sluice.Fuzz.Security;

/// <summary>
/// A target whose inputs are text. Changes of bytes rarely keep a notation valid, so a new input is put together from pieces, each of which
/// is mostly the usual one.
/// </summary>
/// <param name="name">The name of the target.</param>
/// <param name="pieces">For each place the alternatives, with <c>¦</c> between them. The first is the usual one.</param>
internal abstract class TextTarget(string name, params string[] pieces) : FuzzTarget(name)
{
    private readonly byte[][][] _pieces = [.. pieces.Select(piece => piece.Split('¦').Select(Encoding.UTF8.GetBytes).ToArray())];

    public override int MaxBytes => 8 * 1024;

    public override long AllowedBytes(int inputBytes) => (64 * 1024) + (128L * inputBytes);

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        foreach (byte[][] alternatives in _pieces)
        {
            if (random.OneIn(50)) into.Raw(Choose(random, _pieces[random.Below(_pieces.Length)]));
            into.Raw(random.Below(_pieces.Length) < 3 ? Choose(random, alternatives) : alternatives[0]);
        }
    }

    // A byte that is not UTF-8 would end most runs at the first check.
    public override void Repair(FuzzRandom random, CaseBytes bytes)
    {
        if (random.OneIn(4)) return;
        foreach (ref byte each in bytes.Span) each &= 0x7F;
    }

    /// <summary>Returns the first line, and removes it from the input.</summary>
    protected static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> input)
    {
        int end = input.IndexOf((byte)'\n');
        ReadOnlySpan<byte> line = end < 0 ? input : input[..end];
        input = end < 0 ? [] : input[(end + 1)..];
        return line;
    }

    /// <summary>Checks that a reason is fit for a log, and notes its kind. <see cref="PeerText"/> has quoted what differs.</summary>
    protected static void NoteReason(CaseMeter meter, string reason)
    {
        if (reason.Length > 4096 || reason.AsSpan().ContainsAnyInRange('\0', '\x1f')) throw new FuzzFinding("a reason is not one line");
        meter.NoteText(reason.Replace('\'', '"'));
    }

    private static byte[] Choose(FuzzRandom random, byte[][] alternatives) => alternatives[random.Below(alternatives.Length)];
}
