using System.Text;

namespace Sluice.Cli.Support.Terminals;

/// <summary>What is typed in a console of Windows, as lines of UTF-8. A line that begins with Ctrl-Z ends the input.</summary>
internal sealed class TypedLines(TextReader console) : Stream
{
    private const char CtrlZ = '\x1a';

    private ReadOnlyMemory<byte> _rest;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (_rest.IsEmpty && console.ReadLine() is { } line and not [CtrlZ, ..]) _rest = Encoding.UTF8.GetBytes(line + "\n");
        int taken = Math.Min(count, _rest.Length);
        _rest.Span[..taken].CopyTo(buffer.AsSpan(offset));
        _rest = _rest[taken..];
        return taken;
    }

    public override void Flush()
    {
    }

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
