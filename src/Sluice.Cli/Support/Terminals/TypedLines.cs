using System.Text;

namespace Sluice.Cli.Support.Terminals;

/// <summary>What is typed in a console of Windows, as lines of UTF-8. A line that begins with Ctrl-Z ends the input.</summary>
internal sealed class TypedLines(TextReader console) : OneWayStream
{
    private const char CtrlZ = '\x1a';

    private ReadOnlyMemory<byte> _rest;

    public override bool CanRead => true;

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (_rest.IsEmpty && console.ReadLine() is { } line and not [CtrlZ, ..]) _rest = Encoding.UTF8.GetBytes(line + "\n");
        int taken = Math.Min(count, _rest.Length);
        _rest.Span[..taken].CopyTo(buffer.AsSpan(offset));
        _rest = _rest[taken..];
        return taken;
    }
}
