using System.Text;

namespace Sluice.Cli.Support.Terminals;

/// <summary>Does for bytes what <see cref="EscapingWriter"/> does for text. A letter may be divided between two writes.</summary>
internal sealed class EscapingStream(Stream terminal) : OneWayStream
{
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();

    public override void Write(byte[] buffer, int offset, int count)
    {
        char[] text = new char[Encoding.UTF8.GetMaxCharCount(count)];
        int length = _decoder.GetChars(buffer.AsSpan(offset, count), text, flush: false);
        terminal.Write(Encoding.UTF8.GetBytes(EscapingWriter.Escape(new string(text, 0, length))));
    }

    public override void Flush() => terminal.Flush();
}
