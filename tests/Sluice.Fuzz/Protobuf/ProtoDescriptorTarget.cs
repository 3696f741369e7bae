using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Schemas;

namespace Sluice.Fuzz.Protobuf;

/// <summary>A FileDescriptorProto, with the rules of <see cref="ProtoTextTarget"/>.</summary>
internal sealed class ProtoDescriptorTarget(string name) : FuzzTarget(name)
{
    private readonly ProtoTextTarget _texts = new(name);

    public override int MaxBytes => _texts.MaxBytes;

    public override long AllowedBytes(int inputBytes) => _texts.AllowedBytes(inputBytes);

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        _texts.Generate(random, into);
        try
        {
            string descriptor = ProtoTextTarget.Parse(Encoding.UTF8.GetString(into.Span)).TextIn("serialized")!;
            into.Clear();
            into.Raw(Convert.FromBase64String(descriptor));
        }
        catch (SchemaException)
        {
            // Then the text serves as a wrong descriptor.
        }
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter) => ProtoTextTarget.Check(Convert.ToBase64String(input), meter);
}
